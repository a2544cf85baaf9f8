package io.relais.systemtests.architecture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.systemtests.clients.NodePackage;
import io.relais.systemtests.clients.Tool;
import io.relais.testkit.Commands;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Lints every file that is not listed as exempt. ESLint checks TypeScript and JavaScript, Prettier
/// checks the formatting of TypeScript, flake8 checks Python, and shellcheck checks shell scripts.
/// With `-Drelais.write=true`, Prettier reformats its files.
@Tag("lint")
class LintTest {
  private static final Pattern SCRIPT = Pattern.compile(".*\\.([cm]?[jt]s|[jt]sx)");
  private static final Pattern TYPESCRIPT = Pattern.compile(".*\\.([cm]?ts|tsx)");
  private static final Pattern SHELL = Pattern.compile(".*\\.(sh|bash)");
  private static final Pattern SHEBANG = Pattern.compile("\\A#!.*\\b(ba|da)?sh\\b");
  private static final Set<String> SKIPPED_FOLDERS = Set.of(".git", "target", "node_modules");
  private static final String GENERATED = "admin/dashboard/src/api/types.ts";
  private static final String EXEMPT = "exempt.txt";
  private static final String EXEMPT_FROM_PRETTIER = "exempt-from-prettier.txt";

  @Test
  void new_files_pass_their_linter() throws IOException {
    assertThat(findings(Commands.inRepository(""), Boolean.getBoolean("relais.write")))
        .as("To format TypeScript, run ./relais test LintTest -Drelais.write=true")
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {EXEMPT, EXEMPT_FROM_PRETTIER})
  void exempt_files_exist(String list) throws IOException {
    assertThat(exempt(list)).allMatch(file -> Files.exists(Commands.inRepository(file)));
  }

  @Test
  void a_new_bad_file_of_each_kind_fails(@TempDir Path root) throws IOException {
    Files.writeString(root.resolve("page.tsx"), "export const page: any = <p />;\n");
    Files.writeString(root.resolve("page.test.mjs"), "misspelt();\n");
    Files.writeString(root.resolve("tool"), "#!/bin/sh\nrm $1\n");
    Files.writeString(root.resolve("part.sh"), "# shellcheck shell=sh\ncd \"$1\"\n");
    Files.writeString(root.resolve("driver.py"), "import os\n");
    Files.writeString(root.resolve("relais"), "#!/bin/sh\nrm $1\n");

    assertThat(findings(root, false))
        .containsSubsequence("page.tsx", "no-explicit-any")
        .containsSubsequence("page.test.mjs", "no-undef")
        .containsSubsequence("In tool line 2", "SC2086")
        .containsSubsequence("In part.sh line 2", "SC2164")
        .containsSubsequence("driver.py:1", "F401")
        .doesNotContain("In relais");
  }

  @Test
  void prettier_checks_and_formats_only_new_typescript(@TempDir Path root) throws IOException {
    String untidy = "export const answer   =  42\n";
    Path added = Files.writeString(root.resolve("added.ts"), untidy);
    Path old = root.resolve(exempt(EXEMPT_FROM_PRETTIER).getFirst());
    Files.createDirectories(old.getParent());
    Files.writeString(old, untidy);

    assertThat(findings(root, false)).contains("added.ts").doesNotContain("admin/dashboard");
    assertThat(findings(root, true)).isEmpty();

    assertThat(added).hasContent("export const answer = 42;\n");
    assertThat(old).hasContent(untidy);
  }

  /// Returns the linters' findings for the files below `root`.
  ///
  /// @param formats whether Prettier rewrites files instead of reporting them
  private static String findings(Path root, boolean formats) throws IOException {
    List<String> scripts = new ArrayList<>();
    List<String> shell = new ArrayList<>();
    List<String> files = sources(root);
    files.removeAll(exempt(EXEMPT));
    files.remove(GENERATED);
    for (String file : files) {
      if (SCRIPT.matcher(file).matches()) {
        scripts.add(file);
      } else if (SHELL.matcher(file).matches() || beginsWithShebang(root.resolve(file))) {
        shell.add(file);
      }
    }
    List<String> typescript =
        new ArrayList<>(files.stream().filter(TYPESCRIPT.asMatchPredicate()).toList());
    typescript.removeAll(exempt(EXEMPT_FROM_PRETTIER));
    NodePackage lint = NodePackage.install("lint");
    List<String> eslint =
        List.of(
            lint.interpreter().toString(),
            lint.home().resolve("node_modules/eslint/bin/eslint.js").toString(),
            "--config=" + lint.home().resolve("eslint.config.mjs"),
            "--max-warnings=0");
    List<String> prettier =
        List.of(
            lint.interpreter().toString(),
            lint.home().resolve("node_modules/prettier/bin/prettier.cjs").toString(),
            "--config=" + lint.home().resolve("prettier.json"),
            "--no-color",
            formats ? "--write" : "--check");
    List<String> shellcheck =
        List.of(Tool.require("shellcheck", "shellcheck").toString(), "--external-sources");
    List<String> flake8 = List.of(Tool.require("flake8", "flake8").toString(), "--isolated");
    List<String> python = files.stream().filter(file -> file.endsWith(".py")).toList();
    return findings(eslint, scripts, root)
        + findings(prettier, typescript, root)
        + findings(shellcheck, shell, root)
        + findings(flake8, python, root);
  }

  private static String findings(List<String> linter, List<String> files, Path root) {
    if (files.isEmpty()) {
      return "";
    }
    List<String> command = Stream.concat(linter.stream(), files.stream()).toList();
    Tool.Outcome outcome = Tool.run(command, root, new byte[0], Duration.ofMinutes(5));
    return outcome.exitCode() == 0 ? "" : "Exit code " + outcome.exitCode() + outcome.output();
  }

  private static List<String> exempt(String list) throws IOException {
    return Files.readAllLines(Path.of("src/test/lint", list)).stream()
        .filter(line -> !line.startsWith("#"))
        .toList();
  }

  private static List<String> sources(Path root) throws IOException {
    List<String> found = new ArrayList<>();
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
            return !folder.equals(root) && SKIPPED_FOLDERS.contains(folder.getFileName().toString())
                ? FileVisitResult.SKIP_SUBTREE
                : FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            if (attributes.isRegularFile()) {
              found.add(root.relativize(file).toString());
            }
            return FileVisitResult.CONTINUE;
          }
        });
    return found;
  }

  private static boolean beginsWithShebang(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return SHEBANG.matcher(new String(in.readNBytes(80), ISO_8859_1)).find();
    }
  }
}
