import { ArrowLeftRight } from "lucide";
import { call } from "../api/call";
import { usePaged } from "../api/use";
import { Connectors } from "./connector";
import { useEditor } from "./entry/editor";
import { useSetAside } from "./set-aside/lists";

const EXAMPLES = {
  mqtt: `url: mqtt://192.168.1.20:1883
insecure: true # no TLS
topics:
  - filter: "sensors/#"
    direction: in
  - filter: "lights/#"
    direction: both`,
};

export default function Bridges() {
  const bridges = usePaged((query, signal) => call("GET /bridges", { query, signal }), [], 2_000);
  const editor = useEditor("bridges", bridges.refresh);
  const setAside = useSetAside("bridge");
  return <Connectors kind="bridges" section="bridges" icon={ArrowLeftRight} name="garage" examples={EXAMPLES} of={bridges} editor={editor} setAside={setAside} />;
}
