package io.relais.plugins.raft;

import io.relais.cluster.log.Consensus;
import io.relais.cluster.peer.LogLinks.Line;
import io.relais.cluster.peer.NodeTls;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.grpc.GrpcUtil;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc.RaftServerProtocolServiceStub;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/// A connection to a cluster node that runs version 1.0 or earlier. It translates frames into gRPC
/// calls. Unlike newer nodes, such a node also responds to a commit notification ([Frame#NOTICE]).
///
/// Limits: gRPC buffers everything that is sent. The sender's [InFlightRequests] limits the amount.
final class GrpcLine implements Line {
  private final ManagedChannel channel;
  private final RaftServerProtocolServiceStub calls;
  private final BlockingQueue<CompletableFuture<byte[]>> responses = new LinkedBlockingQueue<>();
  private @Nullable StreamObserver<AppendEntriesRequestProto> appends; // guarded by `this`

  private GrpcLine(ManagedChannel channel) {
    this.channel = channel;
    this.calls = RaftServerProtocolServiceGrpc.newStub(channel);
  }

  static Line open(String member, Consensus.Settings settings) throws IOException {
    InetSocketAddress at = settings.addresses().get().get(member);
    if (at == null) {
      throw new IOException("There is no address for the node '" + member + "'");
    }
    var builder =
        NettyChannelBuilder.forAddress(at.getHostString(), at.getPort())
            .proxyDetector(unused -> null)
            .disableRetry()
            .directExecutor();
    NodeTls tls = settings.tls();
    if (tls == null) {
      builder.usePlaintext();
    } else {
      builder.sslContext(
          GrpcUtil.buildSslContextForClient(new GrpcTlsConfig(tls.keys(), tls.trust(), true)));
    }
    return new GrpcLine(builder.build());
  }

  @Override
  public synchronized void send(byte[] frame) throws IOException {
    Frame kind = Frame.kindOf(frame);
    switch (kind) {
      case APPEND, NOTICE -> {
        if (appends == null) {
          appends = calls.appendEntries(responseObserver(Frame.APPEND));
        }
        appends.onNext(Frame.read(frame, AppendEntriesRequestProto.parser()));
      }
      case CHECKPOINT -> {
        StreamObserver<InstallSnapshotRequestProto> offer =
            calls.installSnapshot(responseObserver(kind));
        offer.onNext(Frame.read(frame, InstallSnapshotRequestProto.parser()));
        offer.onCompleted();
      }
      case VOTE ->
          calls.requestVote(
              Frame.read(frame, RequestVoteRequestProto.parser()), responseObserver(kind));
      case ELECTION ->
          calls.startLeaderElection(
              Frame.read(frame, StartLeaderElectionRequestProto.parser()), responseObserver(kind));
    }
  }

  private <T extends MessageLite> StreamObserver<T> responseObserver(Frame kind) {
    return new StreamObserver<>() {
      @Override
      public void onNext(T response) {
        responses.add(CompletableFuture.completedFuture(kind.with(response)));
      }

      @Override
      public void onError(Throwable cause) {
        responses.add(CompletableFuture.failedFuture(cause));
      }

      @Override
      public void onCompleted() {
        if (kind == Frame.APPEND) {
          close();
        }
      }
    };
  }

  @Override
  public byte[] receive(int bytesMax, Duration timeout) throws IOException {
    try {
      CompletableFuture<byte[]> response =
          timeout.isZero()
              ? responses.take()
              : responses.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
      if (response == null) {
        throw new SocketTimeoutException("The node is not responding");
      }
      return response.get();
    } catch (ExecutionException e) {
      throw new IOException(e.getCause());
    } catch (InterruptedException unused) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The response is no longer needed");
    }
  }

  @Override
  public void close() {
    responses.add(CompletableFuture.failedFuture(new EOFException("The connection is closed")));
    channel.shutdownNow();
  }
}
