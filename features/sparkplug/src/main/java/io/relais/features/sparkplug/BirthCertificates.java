package io.relais.features.sparkplug;

import io.relais.broker.tenant.LocalName;
import io.relais.broker.tenant.MessageCopier;
import io.relais.formats.protobuf.Birth;
import io.relais.formats.protobuf.Sparkplug;
import io.relais.storage.Command;
import io.relais.storage.Message;
import org.jspecify.annotations.Nullable;

/// Republishes each Sparkplug birth message under `$sparkplug`. Also stores the metric names from
/// the birth, because later messages use only numeric aliases.
///
/// The copy of a tenant's birth message is published within that tenant. Its metric names are
/// stored under the full topic, including the tenant's mount point (topic prefix).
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
      // The full topic is a Sparkplug topic, and its first levels are the tenant's topic prefix.
      certificate = Sparkplug.CERTIFICATES + birth.topic();
    } else {
      return null; // the levels before spBv1.0 are not a tenant's topic prefix
    }
    return Message.of(certificate, birth.payload(), birth.qos(), mayRetain);
  }

  @Override
  public Command command(Message birth, Message certificate) {
    return new Command.KeepBirth(birth.topic(), Birth.summary(birth.payload()), certificate);
  }
}
