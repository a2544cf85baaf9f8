package io.relais.admin.endpoints;

import io.relais.broker.access.PasswordFile;
import io.relais.broker.access.Passwords;
import io.relais.protocol.FuzzTarget;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Each input is a user file, such as a mosquitto password file. It is parsed by the user import in
/// every format, and as a node's password file.
class UsersFuzzTest implements FuzzTarget {
  private static final Path FILE = Path.of("target", "fuzz", "users", "passwords");

  @Override
  public List<byte[]> seeds() {
    return FuzzTarget.texts(
        "# users\nann:$7$101$c2FsdHNhbHRzYWx0$<<86*A>>==\r\n\nbob:$6$c2FsdA==$<<86*A>>==\n",
        "ann:$argon2id$v=19$m=19456,t=2,p=1$c29tZS1zYWx0LXZhbHVl$<<43*A>>\n",
        "ann:SCRAM-SHA-256$4096:c2FsdHNhbHQ=$<<43*A>>=:<<43*A>>=\n",
        "username,password,groups\r\nann,\"a \"\"b\"\"\nc\",x; y\nbob,p,\n",
        "password,username\n<<10001*p,u\n>>",
        """
        [{"username": "ann", "password": "p", "groups": ["a", null]},
         {"username": "bob", "passwordHash": "$6$a$b"}, {"username": 1e999999999}, 7]
        """);
  }

  @Override
  public void parse(byte[] input) throws IOException {
    for (UserFile.Format format : UserFile.Format.values()) {
      for (UserFile.Line line : imported(input, format)) {
        if (line.user().passwordHash() != null) {
          var _ = Passwords.problemWithHash(line.user().passwordHash());
        }
      }
    }
    Files.createDirectories(FILE.getParent());
    Files.write(FILE, input);
    try {
      new PasswordFile(FILE).close();
    } catch (IOException refused) {
      if (!String.valueOf(refused.getMessage()).startsWith(FILE.toString())) {
        throw refused;
      }
    }
  }

  private static List<UserFile.Line> imported(byte[] content, UserFile.Format format) {
    try {
      return UserFile.read(content, format, StandardCharsets.UTF_8);
    } catch (ApiException refused) {
      return List.of();
    }
  }
}
