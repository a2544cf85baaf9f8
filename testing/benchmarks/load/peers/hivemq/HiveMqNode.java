import com.hivemq.embedded.EmbeddedHiveMQ;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;

/// Runs HiveMQ Community Edition as a process, for comparison in the benchmarks. Usage: `HiveMqNode
/// FOLDER`, where the folder contains `conf/config.xml` and receives the `data` directory. Embedded
/// HiveMQ accepts every client, whereas the standalone server would need an extension for that.
final class HiveMqNode {
    public static void main(String[] args) throws Exception {
        Path folder = Path.of(args[0]);
        EmbeddedHiveMQ node = EmbeddedHiveMQ.builder()
            .withConfigurationFolder(folder.resolve("conf"))
            .withDataFolder(Files.createDirectories(folder.resolve("data")))
            .withExtensionsFolder(Files.createDirectories(folder.resolve("extensions")))
            .build();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(node), "stop"));
        node.start().get();
        System.out.println("HiveMQ is ready");
        Thread.currentThread().join();
    }

    static void stop(EmbeddedHiveMQ node) {
        try {
            node.close();
            System.out.println("HiveMQ has stopped");
        } catch (ExecutionException failed) {
            System.err.println("HiveMQ did not stop as it should: " + failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
