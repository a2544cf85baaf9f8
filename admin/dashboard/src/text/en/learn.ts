export const learn = {
  about: "Six 30-second lessons that use real clients on this broker.",
  list: "Lessons",
  next: "Next lesson",
  restart: "Start over",
  waiting: "Waiting for the broker…",
  step: (at: number, of: number) => `Step ${at} of ${of}`,
  footnote: (root: string) =>
    `All lesson topics start with ${root}, so other clients are not affected. When you leave, the lesson removes its sessions and retained messages.`,
  own: "Your own message",
  publish: "Publish",
  noWildcards: "Only subscriptions can contain + or #.",
  roles: {
    sensor: "Sensor",
    phone: "Phone",
    display: "Display",
  },
  sensorAbout: "This client sends messages.",
  broker: "Broker",
  knows: "current state",
  nobody: "No lesson clients are connected yet.",
  connected: "connected",
  away: "not connected",
  persistent: "persistent session",
  subscribed: "Subscribed to",
  willStored: "Last will stored",
  queued: (count: number) => `Queued messages: ${count}`,
  retained: "Retained message",
  received: "Received:",
  nothingReceived: "Nothing received yet.",
  empty: "(empty)",
  packets: "Packets",
  packetsHint: "Select a packet to see its bytes.",
  noPackets: "Packets between the clients and the broker appear here.",
  cut: (who: string) => `${who}: connection lost without DISCONNECT`,
  lost: "lost",
  refused: "refused",
  resumed: "session resumed",
  secret: "The bytes are hidden because they contain your password.",
  meanings: {
    CONNECT: "“Hello”",
    CONNACK: "“Welcome”",
    SUBACK: "“You are subscribed”",
    PUBACK: "“Got it”",
    PUBREC: "“Got it, and noted the packet ID”",
    PUBREL: "“You can release the packet ID”",
    PUBCOMP: "“Done”",
    DISCONNECT: "“Goodbye”",
  },
  lessons: {
    publish: {
      title: "Publish and subscribe",
      intro:
        "A sensor wants to tell your phone the temperature. With MQTT, devices never talk to each other directly. They all connect to a broker, which passes messages on like a post office. Relais is that broker.",
      steps: {
        connect: {
          action: "Connect both devices",
          result:
            "Both are now clients of the broker. Sending a message is called publishing. Each message has a topic that says what it is about, like kitchen/temperature.",
        },
        unheard: {
          action: "Publish 20 degrees",
          result:
            "The broker got the message, but the phone did not. It has not asked for this topic yet. Asking for a topic is called subscribing.",
        },
        subscribe: {
          action: "Subscribe the phone",
          result:
            "The broker has registered the subscription. It applies only to new messages, so the phone does not receive the earlier message.",
        },
        heard: {
          action: "Publish 21 degrees",
          result:
            "The phone received 21, although the sensor does not know that the phone exists. You can now publish your own message below.",
        },
      },
      summary:
        "Clients publish messages to topics. The broker delivers each message to every client that subscribed to its topic.",
    },
    wildcards: {
      title: "Wildcards",
      intro:
        "Topics have levels, like folders: kitchen/oven/temperature. The phone wants the temperature of every location. A display wants everything about the kitchen. With wildcards, each client needs only one subscription.",
      steps: {
        connect: {
          action: "Connect and subscribe",
          result:
            "The phone subscribed to +/temperature, where + stands for one level. The display subscribed to kitchen/#, where # stands for all remaining levels. Who will get the next message?",
        },
        both: {
          action: "Publish to kitchen/temperature",
          result:
            "Both got it. The sensor sent one message, and the broker made a copy for each. Who will get the next one?",
        },
        plus: {
          action: "Publish to garden/temperature",
          result: "Only the phone got it, because the topic does not begin with kitchen. And the next one?",
        },
        hash: {
          action: "Publish to kitchen/oven/temperature",
          result:
            "Only the display got it: kitchen/oven is two levels, and + stands for just one. Try your own topics below.",
        },
      },
      summary: "In a subscription, + matches exactly one level, and # matches all remaining levels.",
    },
    qos: {
      title: "QoS 0, 1 and 2",
      intro:
        "Connections can fail. A message’s quality of service (QoS) sets its delivery guarantee. You will send four messages, A to D, and cut a connection at the worst moment each time.",
      steps: {
        connect: {
          action: "Connect and subscribe",
          result:
            "Both clients asked the broker to keep their sessions. To simulate each failure, this page drops one incoming packet, closes the connection and reconnects.",
        },
        lost: {
          action: "QoS 0: send A and cut off the phone",
          result:
            "A is lost. QoS 0 messages are not acknowledged, so they are never resent. That is fine for a value that is published every few seconds.",
        },
        again: {
          action: "QoS 1: send B and cut off the phone",
          result:
            "B arrived despite the lost connection. The phone had not acknowledged B with PUBACK, so the broker resent it with the DUP flag. But what if only the acknowledgement is lost?",
        },
        twice: {
          action: "QoS 1: send C and cut off the sensor",
          result:
            "C arrived twice. The sensor missed the acknowledgement and resent C, and the broker treated the copy as a new message.",
        },
        once: {
          action: "QoS 2: send D and cut off the sensor",
          result:
            "The sensor sent D twice, but D arrived once, because the broker recognized its packet ID. QoS applies to each hop separately. The phone subscribed with QoS 1, so the hop to the phone used QoS 1.",
        },
      },
      summary:
        "QoS 0 delivers at most once, QoS 1 at least once, and QoS 2 exactly once. Each level needs more packets.",
    },
    retained: {
      title: "Retained messages",
      intro:
        "A sensor reports once an hour. When you open the app on your phone, you do not want to wait that long. So the sensor asks the broker to keep, or retain, its latest message.",
      steps: {
        keep: {
          action: "Publish 20 and retain it",
          result: "The phone has not subscribed yet, but the broker stores the message because its RETAIN flag is set.",
        },
        replace: {
          action: "Publish 21 and retain it",
          result: "21 replaced 20. The broker retains only one message per topic.",
        },
        late: {
          action: "Subscribe the phone",
          result:
            "The phone received 21 immediately, although the sensor sent nothing new. The broker keeps the message for the next subscriber.",
        },
        clear: {
          action: "Retain an empty message",
          result: "The broker has deleted the value. Publishing an empty retained message is how you clear a topic.",
        },
      },
      summary: "The broker keeps the last retained message of each topic and gives it to every new subscriber.",
    },
    will: {
      title: "Last will",
      intro:
        "A sensor that loses power cannot tell anybody. How can your phone find out? The sensor leaves a message with the broker in advance: “If I disappear, send this for me.” That message is its last will.",
      steps: {
        watch: {
          action: "Let the phone watch the sensor",
          result: "The phone subscribed to sensor/status. The broker will pass it every message with this topic.",
        },
        connect: {
          action: "Connect the sensor with a will",
          result:
            "As it connected, the sensor gave the broker its will: “offline”. Then it published “online”. The phone received only “online”, because the broker holds the will back.",
        },
        plug: {
          action: "Pull the plug",
          result:
            "The sensor sent nothing, yet the phone received “offline”. The broker saw the connection close and published the will. After a real power cut this takes longer, because the broker must wait for the keep alive timeout.",
        },
        back: {
          action: "Plug it back in",
          result: "The sensor has reconnected and registered a new will. What happens if it disconnects cleanly?",
        },
        goodbye: {
          action: "Disconnect cleanly",
          result:
            "This time, no “offline” arrived. The sensor sent DISCONNECT, so the broker discarded the will. A device that disconnects on purpose can publish “offline” itself first.",
        },
      },
      summary:
        "A last will is a message that a device registers with the broker when it connects. The broker publishes the will if the device disconnects unexpectedly.",
    },
    sessions: {
      title: "Persistent sessions",
      intro:
        "A sensor counts visitors at the door. You do not want to miss any while your phone is off. So the phone asks the broker to remember it. This is called a persistent session.",
      steps: {
        connect: {
          action: "Connect and subscribe",
          result:
            "The phone subscribed with QoS 1, and asked the broker to keep its session for 30 minutes after it disconnects.",
        },
        away: {
          action: "Switch the phone off",
          result: "The phone is offline, but the broker keeps its subscription.",
        },
        three: {
          action: "Publish three messages",
          result: "The three messages wait in the broker, in a queue that belongs to the phone.",
        },
        back: {
          action: "Switch the phone on",
          result:
            "The broker recognized the phone by its client ID and delivered all three messages in order. The phone did not have to subscribe again.",
        },
      },
      summary:
        "While a client is offline, its persistent session keeps its subscriptions and queues its QoS 1 and QoS 2 messages.",
    },
  },
};
