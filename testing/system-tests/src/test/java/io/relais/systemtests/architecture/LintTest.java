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

/// ESLint checks TypeScript and JavaScript, and shellcheck checks shell scripts: every file that is
/// not listed as exempt.
@Tag("slow")
class LintTest {
  private static final Pattern SCRIPT = Pattern.compile(".*\\.([cm]?[jt]s|[jt]sx)");
  private static final Pattern SHELL = Pattern.compile(".*\\.(sh|bash)");
  private static final Pattern SHEBANG = Pattern.compile("\\A#!.*\\b(ba|da)?sh\\b");
  private static final Set<String> NO_SOURCES = Set.of(".git", "target", "node_modules");
  private static final String GENERATED = "admin/dashboard/src/api/types.ts";

  @Test
  void new_files_pass_their_linter() throws IOException {
    assertThat(findings(Commands.inRepository(""))).isEmpty();
  }

  @Test
  void exempt_files_exist() throws IOException {
    assertThat(exempt()).allMatch(file -> Files.exists(Commands.inRepository(file)));
  }

  @Test
  void a_new_bad_file_of_each_kind_fails(@TempDir Path root) throws IOException {
    Files.writeString(root.resolve("page.tsx"), "export const page: any = <p />;\n");
    Files.writeString(root.resolve("page.test.mjs"), "misspelt();\n");
    Files.writeString(root.resolve("tool"), "#!/bin/sh\nrm $1\n");
    Files.writeString(root.resolve("part.sh"), "# shellcheck shell=sh\ncd \"$1\"\n");
    Files.writeString(root.resolve("relais"), "#!/bin/sh\nrm $1\n");

    assertThat(findings(root))
        .containsSubsequence("page.tsx", "no-explicit-any")
        .containsSubsequence("page.test.mjs", "no-undef")
        .containsSubsequence("In tool line 2", "SC2086")
        .containsSubsequence("In part.sh line 2", "SC2164")
        .doesNotContain("In relais");
  }

  /// What the linters say about the files below a folder.
  private static String findings(Path root) throws IOException {
    List<String> scripts = new ArrayList<>();
    List<String> shell = new ArrayList<>();
    List<String> files = sources(root);
    files.removeAll(exempt());
    files.remove(GENERATED);
    for (String file : files) {
      if (SCRIPT.matcher(file).matches()) {
        scripts.add(file);
      } else if (SHELL.matcher(file).matches() || beginsWithShebang(root.resolve(file))) {
        shell.add(file);
      }
    }
    NodePackage lint = NodePackage.install("lint");
    List<String> eslint =
        List.of(
            lint.interpreter().toString(),
            lint.home().resolve("node_modules/eslint/bin/eslint.js").toString(),
            "--config=" + lint.home().resolve("eslint.config.mjs"),
            "--max-warnings=0");
    List<String> shellcheck =
        List.of(Tool.require("shellcheck", "shellcheck").toString(), "--external-sources");
    return findings(eslint, scripts, root) + findings(shellcheck, shell, root);
  }

  private static String findings(List<String> linter, List<String> files, Path root) {
    List<String> command = Stream.concat(linter.stream(), files.stream()).toList();
    Tool.Outcome outcome = Tool.run(command, root, new byte[0], Duration.ofMinutes(5));
    return outcome.exitCode() == 0 ? "" : "Exit code " + outcome.exitCode() + outcome.output();
  }

  private static List<String> exempt() throws IOException {
    return Files.readAllLines(Path.of("src/test/lint/exempt.txt")).stream()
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
            return !folder.equals(root) && NO_SOURCES.contains(folder.getFileName().toString())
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
