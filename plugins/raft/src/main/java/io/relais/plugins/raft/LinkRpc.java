package io.relais.plugins.raft;

import io.relais.cluster.log.Consensus;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/// Makes Ratis use [Connections] as its transport. Ratis instantiates this class by name.
public final class LinkRpc implements RpcType {
  private static final String FACTORY = "relais.factory";

  private record Factory(
      Consensus.Settings settings, Followers followers, Candidacy candidacy, RatisInternals ratis)
      implements ServerFactory {
    @Override
    public RpcType getRpcType() {
      return new LinkRpc();
    }

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer server) {
      return new Connections(server, settings, candidacy);
    }

    @Override
    public LogAppender newLogAppender(
        RaftServer.Division server, LeaderState state, FollowerInfo follower) {
      return followers.add(
          new Sender(server, state, follower, ratis.reader(server), followers::onUnreadable));
    }
  }

  static Parameters parameters(
      Consensus.Settings settings, Followers followers, Candidacy candidacy, RatisInternals ratis) {
    var parameters = new Parameters();
    parameters.put(FACTORY, new Factory(settings, followers, candidacy, ratis), Factory.class);
    return parameters;
  }

  @Override
  public String name() {
    return LinkRpc.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return parameters.getNonNull(FACTORY, Factory.class);
  }
}
