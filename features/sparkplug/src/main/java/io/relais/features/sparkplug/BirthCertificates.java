package io.relais.features.sparkplug;

import io.relais.broker.MessageCopier;
import io.relais.formats.protobuf.Birth;
import io.relais.formats.protobuf.Sparkplug;
import io.relais.storage.Command;
import io.relais.storage.Message;

/// Publishes each birth again below `$sparkplug`, and stores the names of its metrics, which later
/// messages replace with numbers.
public final class BirthCertificates implements MessageCopier {
  @Override
  public boolean wants(String topic) {
    return Sparkplug.isBirth(topic);
  }

  @Override
  public Message copy(Message birth, boolean mayRetain) {
    return Message.of(
        Sparkplug.CERTIFICATES + birth.topic(), birth.payload(), birth.qos(), mayRetain);
  }

  @Override
  public Command command(Message birth, Message certificate) {
    return new Command.KeepBirth(birth.topic(), Birth.summary(birth.payload()), certificate);
  }
}
