# For the script `report`. Reads suites.txt, Maven's log, and lines of the XML test reports that begin with their file names.

function attribute(name) {
  return match($0, " " name "=\"[^\"]*") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : ""
}

function minutes(milliseconds) {
  return sprintf("%d:%02d", milliseconds / 60000, milliseconds / 1000 % 60)
}

BEGIN { suites[++suite_count] = "default" }

FILENAME ~ /suites\.txt$/ {
  if (/^[a-z]/) suites[++suite_count] = $1
  next
}

# A line like "1200 [INFO] --- failsafe:3.6.1:integration-test (browser) @ MODULE ---" ends the module's previous step.
FILENAME == log_file {
  if ($1 !~ /^[0-9]+$/ || $2 !~ /^\[[A-Z]+\]$/) next
  elapsed = $1
  if ($3 != "---") next
  if (running[$7] != "") ended[running[$7]] = elapsed
  suite = $4 ~ /^surefire:/ ? "default" : $4 ~ /:integration-test$/ ? substr($5, 2, length($5) - 2) : ""
  running[$7] = suite
  if (!(suite in began)) began[suite] = elapsed
  next
}

/\.xml:<testsuite / {
  suite = match($0, /\/failsafe-reports\/[a-z]+/) ? substr($0, RSTART + 18, RLENGTH - 18) : "default"
  tests[suite] += attribute("tests")
  total += attribute("tests")
  failed += attribute("failures") + attribute("errors")
  seconds[attribute("name")] += attribute("time")
}

/\.xml:  <testcase / { test = attribute("classname") " " attribute("name") }

/\.xml:    <skipped/ {
  skipped++
  print "Skipped: " test
}

/\.xml:    <(failure|error)/ {
  name = test
  sub(/^[^ ]*\./, "", name)
  sub(/\$[^ ]*/, "", name)
  sub(/ /, "#", name)
  sub(/[([].*/, "", name)
  if (!(name in has_failed)) reruns = reruns "  ./relais test " name "\n"
  has_failed[name] = 1
}

END {
  # A step that failed has no successor.
  for (module in running) if (running[module] != "") ended[running[module]] = elapsed

  for (rank = 1; rank <= 10; rank++) {
    slowest = ""
    for (class in seconds) if (slowest == "" || seconds[class] > seconds[slowest]) slowest = class
    if (slowest == "") break
    printf "%s%6d s  %s\n", rank == 1 ? "\nThe slowest classes:\n" : "", seconds[slowest], slowest
    delete seconds[slowest]
  }

  if (reruns != "") printf "\nThese tests failed. To run one again:\n%s", reruns

  print ""
  for (i = 1; i <= suite_count; i++) {
    suite = suites[i]
    if (tests[suite] > 0) {
      time = suite in ended ? " in " minutes(ended[suite] - began[suite]) : ""
      printf "Suite %-13s %5d tests%s\n", suite, tests[suite], time
    } else {
      not_run = not_run (not_run == "" ? "" : ", ") suite
    }
  }
  if (not_run != "") print "Suites not run: " not_run ". Use --suite NAME or --all to run them."

  if (code == 0 && failed > 0) code = 1
  if (code != 0) {
    print "FAILED (exit code " code ") after " minutes(elapsed) ". Maven's output is in " log_file "."
  } else if (skipped > 0 && ci == "true") {
    print "FAILED, because no test may be skipped with CI=true."
    code = 1
  } else {
    print "Finished in " minutes(elapsed) ", including the build."
  }
  printf "Relais: %d passed, %d failed, %d skipped\n", total - failed - skipped, failed, skipped
  exit code
}
