package io.relais.broker.listener;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslHandler;
import io.relais.runtime.CertificateAuthority;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TlsWriterTest {
  // large enough that each packet needs its own TLS record
  private static final int PACKET_BYTES = 1_500;
  private static final int PACKETS = 5;
  private static final CertificateAuthority CA = new CertificateAuthority("test");
  private static final SSLContext CONTEXT = CA.sslContext(CA.issue("localhost", "EC"));

  private final SSLEngine engine = engine(false);
  private final EmbeddedChannel server = new EmbeddedChannel(new SslHandler(engine));
  private final EmbeddedChannel client = new EmbeddedChannel(new SslHandler(engine(true)));
  private final byte[] packets = packets();
  private final List<ByteBuf> allocated = new ArrayList<>();

  @AfterEach
  void close() {
    for (EmbeddedChannel channel : List.of(server, client)) {
      // remove TLS first, because closing it would wait for the peer
      channel.pipeline().remove(SslHandler.class);
      channel.releaseInbound();
      channel.releaseOutbound();
    }
  }

  @Test
  void all_records_but_the_last_are_encrypted_into_one_buffer() {
    exchange();

    write(this::allocate);

    assertThat(recordsIn(allocated.getFirst())).isEqualTo(PACKETS - 1);
    assertThat(received()).isEqualTo(packets);
  }

  @Test
  void the_handler_encrypts_the_records_during_a_handshake() {
    server.writeInbound(client.<ByteBuf>readOutbound());

    write(this::allocate);

    assertThat(received()).isEqualTo(packets);
    assertThat(allocated.getFirst().writerIndex()).isZero();
    assertThat(allocated.getFirst().refCnt()).isZero();
  }

  @Test
  void the_handler_encrypts_the_records_if_there_is_no_memory_for_the_buffer() {
    exchange();

    write(_ -> null);

    assertThat(server.outboundMessages()).hasSize(PACKETS);
    assertThat(received()).isEqualTo(packets);
  }

  @Test
  void a_failure_of_the_engine_is_reported_and_leaks_neither_plain_text_nor_the_buffer() {
    engine.setEnabledProtocols(new String[0]);
    ByteBuf buffer = Unpooled.copiedBuffer(packets);

    writer(this::allocate).writeAllButLast(buffer, packets, true);

    assertThatThrownBy(server::checkException).isInstanceOf(SSLException.class);
    assertThat(allocated.getFirst().writerIndex()).isZero();
    server.unsafe().flush();
    server.releaseOutbound();
    assertThat(allocated.getFirst().refCnt()).isZero();
    buffer.release();
  }

  private static SSLEngine engine(boolean isClient) {
    SSLEngine engine = CONTEXT.createSSLEngine();
    engine.setUseClientMode(isClient);
    return engine;
  }

  /// Returns PUBLISH packets that differ from each other.
  private static byte[] packets() {
    byte[] all = new byte[PACKETS * PACKET_BYTES];
    int remaining = PACKET_BYTES - 3;
    for (int i = 0; i < PACKETS; i++) {
      int at = i * PACKET_BYTES;
      Arrays.fill(all, at, at + PACKET_BYTES, (byte) i);
      all[at] = 0x30;
      all[at + 1] = (byte) (remaining | 0x80);
      all[at + 2] = (byte) (remaining >> 7);
    }
    return all;
  }

  private ByteBuf allocate(int bytes) {
    allocated.add(Unpooled.directBuffer(bytes));
    return allocated.getLast();
  }

  private TlsWriter writer(TlsWriter.Allocator allocator) {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    ListenerSettings listener = ListenerSettings.ofBridges(PACKET_BYTES);
    server.attr(Peer.KEY).set(new Peer(address, address, null, listener, true));
    return requireNonNull(TlsWriter.takeOver(server, allocator));
  }

  private void write(TlsWriter.Allocator allocator) {
    ByteBuf buffer = Unpooled.copiedBuffer(packets);
    writer(allocator).writeAllButLast(buffer, packets, true);
    var _ = server.writeAndFlush(buffer);
  }

  private static int recordsIn(ByteBuf encrypted) {
    int records = 0;
    for (int at = 0; at < encrypted.writerIndex(); at += 5 + encrypted.getUnsignedShort(at + 3)) {
      records++;
    }
    return records;
  }

  /// Forwards each side's output to the other side until none is left. This completes a pending
  /// handshake.
  private void exchange() {
    while (!client.outboundMessages().isEmpty() || !server.outboundMessages().isEmpty()) {
      for (ByteBuf sent; (sent = client.readOutbound()) != null; ) {
        server.writeInbound(sent);
      }
      for (ByteBuf sent; (sent = server.readOutbound()) != null; ) {
        client.writeInbound(sent);
      }
    }
  }

  private byte[] received() {
    exchange();
    var all = new ByteArrayOutputStream();
    for (ByteBuf plain; (plain = client.readInbound()) != null; plain.release()) {
      all.writeBytes(ByteBufUtil.getBytes(plain));
    }
    return all.toByteArray();
  }
}
