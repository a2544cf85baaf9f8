package io.relais.plugins.raft;

import io.relais.cluster.log.Consensus;
import io.relais.cluster.log.LogException;
import io.relais.cluster.peer.NodeTls;
import java.io.Closeable;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.util.SizeInBytes;

/// Serves Raft requests from cluster nodes that run version 1.0 or earlier during an upgrade. Only
/// this class and [GrpcLine] load gRPC.
final class GrpcServer {
  private GrpcServer() {}

  static Closeable start(
      RaftServer server, RaftRequestHandler handler, Consensus.Settings settings) {
    requireFree(settings.bind());
    RaftProperties all = server.getProperties();
    GrpcConfigKeys.Server.setHost(all, settings.bind().getHostString());
    GrpcConfigKeys.Server.setPort(all, settings.bind().getPort());
    GrpcConfigKeys.setMessageSizeMax(all, SizeInBytes.valueOf(Frame.REQUEST_BYTES_MAX));
    var parameters = new Parameters();
    NodeTls tls = settings.tls();
    if (tls != null) {
      GrpcConfigKeys.TLS.setConf(parameters, new GrpcTlsConfig(tls.keys(), tls.trust(), true));
    }
    RaftServerRpc grpc = new GrpcFactory(parameters).newRaftServerRpc(checking(server, handler));
    try {
      grpc.start();
    } catch (IOException e) {
      throw new LogException("The log cannot respond to members running version 1.0", e);
    }
    return grpc;
  }

  private static RaftServer checking(RaftServer server, RaftRequestHandler handler) {
    return (RaftServer)
        Proxy.newProxyInstance(
            RaftServer.class.getClassLoader(),
            new Class<?>[] {RaftServer.class},
            (unused, method, arguments) -> {
              try {
                return switch (arguments == null ? null : arguments[0]) {
                  case AppendEntriesRequestProto request -> handler.append(request);
                  case InstallSnapshotRequestProto request -> handler.checkpoint(request);
                  case RequestVoteRequestProto request -> handler.vote(request);
                  case null, default -> method.invoke(server, arguments);
                };
              } catch (InvocationTargetException e) {
                throw e.getTargetException();
              }
            });
  }

  /// Checks that the port is free. If it is in use, Ratis would exit the process with a stack
  /// trace.
  private static void requireFree(InetSocketAddress bind) {
    try (var probe = new ServerSocket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(bind.getHostString(), bind.getPort()));
    } catch (IOException e) {
      throw new LogException(
          "Cannot listen on %s:%d for the cluster log: %s. While any member runs version 1.0, each node also needs the cluster.bind port plus 100"
              .formatted(bind.getHostString(), bind.getPort(), e.getMessage()),
          e);
    }
  }
}
