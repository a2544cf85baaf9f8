package io.relais.features.sparkplug;

import io.relais.broker.MessageCopier;
import io.relais.broker.tenant.LocalName;
import io.relais.formats.protobuf.Birth;
import io.relais.formats.protobuf.Sparkplug;
import io.relais.storage.Command;
import io.relais.storage.Message;
import org.jspecify.annotations.Nullable;

/// Republishes each Sparkplug birth message under `$sparkplug`, and stores the names of its
/// metrics, which later messages replace with numeric aliases. The copy of a tenant's birth message
/// stays in that tenant, and the names are stored under the topic that includes the mount point.
public final class BirthCertificates implements MessageCopier {
  @Override
  public boolean wants(String topic) {
    return Sparkplug.isBirth(topic);
  }

  @Override
  public @Nullable Message copy(Message birth, LocalName topic, boolean mayRetain) {
    String certificate;
    if (topic.name().startsWith(Sparkplug.NAMESPACE)) {
      certificate = topic.mounted(Sparkplug.CERTIFICATES + topic.name());
    } else if (birth.topic().startsWith(Sparkplug.NAMESPACE)) {
      // the mount point is inside the Sparkplug namespace
      certificate = Sparkplug.CERTIFICATES + birth.topic();
    } else {
      return null; // the prefix before the namespace is not a mount point
    }
    return Message.of(certificate, birth.payload(), birth.qos(), mayRetain);
  }

  @Override
  public Command command(Message birth, Message certificate) {
    return new Command.KeepBirth(birth.topic(), Birth.summary(birth.payload()), certificate);
  }
}
