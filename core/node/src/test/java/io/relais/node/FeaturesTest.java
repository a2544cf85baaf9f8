package io.relais.node;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.broker.access.Policy;
import io.relais.features.SectionPlugin;
import io.relais.node.config.Configuration;
import io.relais.node.config.FeatureKeys;
import io.relais.node.context.FeatureContext;
import io.relais.node.extension.HostExtensions;
import io.relais.node.extension.Plugins;
import io.relais.node.feature.Feature;
import io.relais.node.feature.Stage;
import io.relais.node.loader.ConfigurationLoader;
import io.relais.runtime.Clock;
import io.relais.runtime.settings.Applies;
import io.relais.runtime.settings.Effect;
import io.relais.spi.Extension;
import io.relais.spi.Key;
import io.relais.spi.Plugin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests how a node runs features that come from plugins instead of the core modules.
class FeaturesTest {
  @Applies(Effect.NOW)
  public record Greeting(@Key("What to say.") String text) implements FeatureKeys {}

  private static final Plugin KEYS =
      new SectionPlugin(new Extension("greeting", "Greets", Greeting.class));

  private final List<String> events = new ArrayList<>();
  @TempDir private Path folder;

  private final class Needed implements Feature, FeatureFactory<Needed> {
    @Override
    public Needed start(FeatureContext context) {
      events.add("needed starts");
      return this;
    }

    @Override
    public Runnable reconfigure(Configuration next) {
      return () -> events.add("needed changes");
    }

    @Override
    public void close() {
      events.add("needed closes");
    }
  }

  private final class Greeter implements Feature, FeatureFactory<Greeter> {
    @Override
    public Greeter start(FeatureContext context) throws IOException {
      context.require(new Needed());
      reconfigure(context.configuration()).run();
      for (Stage stage : Stage.values()) {
        context.on(stage, () -> events.add(stage.name()));
      }
      return this;
    }

    @Override
    public Runnable reconfigure(Configuration next) throws IOException {
      String text = ((Greeting) requireNonNull(next.features().get("greeting"))).text;
      if (text.equals("rude")) {
        throw new IOException("greeting.text is rude");
      }
      return () -> events.add(text);
    }

    @Override
    public void close() {
      events.add("greeter closes");
      throw new IllegalStateException("on purpose");
    }
  }

  private Path write(String text) throws IOException {
    return Files.writeString(
        folder.resolve("relais.yaml"), "store: memory\ngreeting: { text: " + text + " }");
  }

  private Node start(String text) throws IOException {
    return start(text, List.of(new Greeter(), new Needed()));
  }

  private Node start(String text, List<FeatureFactory<?>> features) throws IOException {
    var sources =
        new ConfigurationLoader.Sources(write(text), Map.of(), List.of("127.0.0.1:0"), List.of());
    var options =
        new NodeOptions(
            "test",
            failure -> events.add(failure.toString()),
            List.of(),
            Policy.OPEN,
            null,
            HostExtensions.NONE,
            false,
            false,
            64 << 20,
            false,
            _ -> {},
            _ -> {});
    return Node.start(
        ConfigurationLoader.load(sources, Plugins.NONE.with(KEYS)),
        Clock.SYSTEM,
        options,
        features);
  }

  @Test
  void a_required_feature_starts_first_and_only_once_and_closes_last() throws IOException {
    start("hello").close();
    assertThat(events)
        .containsExactly(
            "needed starts",
            "hello",
            "OPENING",
            "DRAINING",
            "greeter closes",
            "needed closes",
            "STOPPED");
  }

  @Test
  void a_change_reaches_all_features_or_none() throws IOException {
    try (Node node = start("hello")) {
      events.clear();
      write("rude");
      node.reload();
      assertThat(events).isEmpty();
      assertThat(node.configuration().features()).containsEntry("greeting", new Greeting("hello"));

      write("bonjour");
      node.reload();
      assertThat(events).containsExactly("needed changes", "bonjour");
    }
  }

  @Test
  void a_failed_start_closes_the_features_that_are_running() {
    assertThatThrownBy(() -> start("rude")).hasMessage("greeting.text is rude");
    assertThat(events).containsExactly("needed starts", "needed closes");
  }

  @Test
  void a_message_source_is_reconfigured_after_the_features_that_start_later() throws IOException {
    var source =
        new Feature() {
          @Override
          public Runnable reconfigure(Configuration next) {
            return () -> events.add("source changes");
          }

          @Override
          public boolean isSource() {
            return true;
          }
        };
    FeatureFactory<Feature> sources = _ -> source;
    try (Node node = start("hello", List.of(sources, new Needed()))) {
      node.features().reconfigure(node.configuration()).run();

      assertThat(events).endsWith("needed changes", "source changes");
    }
  }
}
