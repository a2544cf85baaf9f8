package io.relais.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PayloadPrinterTest {
  /// A Sparkplug birth payload that declares the metric "rpm" with alias 7 and type Int32.
  private static final byte[] BIRTH = HexFormat.of().parseHex("12090a0372706d10072003");

  /// A Sparkplug data payload that sets alias 7 to the value 200.
  private static final byte[] DATA = HexFormat.of().parseHex("1205100750c801");

  private final PayloadPrinter printer = new PayloadPrinter("auto", null, null);
  private final List<String> complaints = new ArrayList<>();

  @ParameterizedTest
  @CsvSource({
    "'', spBv1.0/g/NBIRTH/e",
    "'', $sparkplug/certificates/spBv1.0/g/NBIRTH/e",
    "eu/acme/, eu/acme/spBv1.0/g/NBIRTH/e",
    "eu/acme/, $tenant/eu/acme/$sparkplug/certificates/spBv1.0/g/NBIRTH/e"
  })
  void a_birth_resolves_aliases_only_for_its_own_tenant(String mountPoint, String birthTopic) {
    printer.see(birthTopic, BIRTH);

    byte[] sameTenant =
        printer.decode(mountPoint + "spBv1.0/g/NDATA/e", DATA, null, complaints::add);
    byte[] otherTenant = printer.decode("globex/spBv1.0/g/NDATA/e", DATA, null, complaints::add);

    assertThat(new String(sameTenant, UTF_8)).contains("\"rpm\":200");
    assertThat(new String(otherTenant, UTF_8)).doesNotContain("rpm");
    assertThat(complaints).singleElement().asString().startsWith("No known birth");
  }
}
