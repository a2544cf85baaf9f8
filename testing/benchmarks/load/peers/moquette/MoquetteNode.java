import io.moquette.broker.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/// Runs Moquette as a process, for comparison in the benchmarks. Usage: `MoquetteNode FOLDER`,
/// where the folder contains `moquette.properties`. Maven Central has only the embeddable Moquette
/// broker, not a standalone program.
final class MoquetteNode {
    public static void main(String[] args) throws IOException, InterruptedException {
        Properties settings = new Properties();
        try (var file = Files.newBufferedReader(Path.of(args[0], "moquette.properties"))) {
            settings.load(file);
        }
        Server node = new Server();
        Runtime.getRuntime().addShutdownHook(new Thread(node::stopServer, "stop"));
        node.startServer(settings);
        System.out.println("Moquette is ready");
        Thread.currentThread().join();
    }
}
