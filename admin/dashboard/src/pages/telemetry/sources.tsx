import { Import } from "lucide";
import { call } from "../../api/call";
import { usePaged } from "../../api/use";
import { Connectors } from "../connector";

const EXAMPLES = {
  kafka: `type: kafka
url: kafka://127.0.0.1:9092
topic: commands
to: "commands/{key}"`,
  rabbitmq: `type: rabbitmq
url: amqp://127.0.0.1:5672
queue: commands
to: "commands/{key}"`,
  redis: `type: redis
url: redis://127.0.0.1:6379
stream: commands
to: "commands/{device}" # a field of the entry`,
};

export default function Sources() {
  const sources = usePaged((query, signal) => call("GET /sources", { query, signal }), [], 2_000);
  return (
    <Connectors kind="sources" section="telemetry.sources" icon={Import} name="commands" examples={EXAMPLES} of={sources} />
  );
}
