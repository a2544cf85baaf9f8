package io.relais.plugins.raft;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.MemoizedSupplier;
import org.apache.ratis.util.TimeoutTimer;
import org.jspecify.annotations.Nullable;

/// Accesses the parts of Ratis that we need but that have no public API. If a Ratis version lacks
/// one of these fields or methods, opening the log fails.
///
/// Owner: any thread.
final class RatisInternals {
  final RatisCache cache;
  private final Method transactions;
  private final Method removeTransaction;
  private final Method changeToCandidate;
  private final Field role;
  private final Method setRole;
  private final Method endFollower;
  private final Method endLeader;
  private final Field executor;
  private final Field state;
  private final Method updater;
  private final Field updaterSignal;
  private final Field updaterLog;
  private final Field writer;
  private final Field writeBuffer;

  RatisInternals() {
    try {
      Class<?> server = Class.forName("org.apache.ratis.server.impl.RaftServerImpl");
      transactions = server.getDeclaredMethod("getTransactionManager");
      removeTransaction = transactions.getReturnType().getDeclaredMethod("remove", TermIndex.class);
      changeToCandidate = server.getDeclaredMethod("changeToCandidate", boolean.class);
      role = server.getDeclaredField("role");
      setRole = role.getType().getDeclaredMethod("transitionRole", RaftPeerRole.class);
      endFollower = role.getType().getDeclaredMethod("shutdownFollowerState");
      endLeader = role.getType().getDeclaredMethod("shutdownLeaderState", boolean.class);
      executor = server.getDeclaredField("serverExecutor");
      state = server.getDeclaredField("state");
      updater = state.getType().getDeclaredMethod("getStateMachineUpdater");
      updaterSignal = updater.getReturnType().getDeclaredField("awaitForSignal");
      updaterLog = updater.getReturnType().getDeclaredField("raftLog");
      writer = SegmentedRaftLog.class.getDeclaredField("fileLogWorker");
      writeBuffer = writer.getType().getDeclaredField("writeBuffer");
      cache = new RatisCache();
      replaceTimers();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "This version of Ratis lacks a member that Relais uses: " + e.getMessage(), e);
    }
    AccessibleObject.setAccessible(
        new AccessibleObject[] {
          transactions,
          removeTransaction,
          changeToCandidate,
          role,
          setRole,
          endFollower,
          endLeader,
          executor,
          state,
          updater,
          updaterSignal,
          updaterLog,
          writer,
          writeBuffer
        },
        true);
  }

  private static void replaceTimers() throws ReflectiveOperationException {
    Field timers = TimeoutTimer.class.getDeclaredField("timers");
    Field value = MemoizedSupplier.class.getSuperclass().getDeclaredField("value");
    AccessibleObject.setAccessible(new AccessibleObject[] {timers, value}, true);
    for (Object slot : (List<?>) timers.get(TimeoutTimer.getInstance())) {
      if (value.get(slot) == null) {
        value.set(slot, new EndingTimer());
      }
    }
  }

  /// Drops the copy of an entry that Ratis keeps on a follower's heap until the entry is applied.
  /// The number of these copies is unlimited, so a slow node would run out of memory. Without the
  /// copy, Ratis reads the entry from the log.
  void dropCopy(RaftServer.Division division, TermIndex entry) {
    call(removeTransaction, call(transactions, division), entry);
  }

  /// Makes this node a candidate, as a follower does when its leader has been silent for too long.
  /// The caller must hold the division's monitor.
  void becomeCandidate(RaftServer.Division division) {
    call(changeToCandidate, division, false);
  }

  /// Makes the node a follower and stops the threads of its Raft role. Call this after the server
  /// has closed. Otherwise, an election that finishes during or after the close would give the node
  /// a new role, whose thread would run forever. A follower gets no new role, because it can
  /// neither win an election nor step down.
  void endRole(RaftServer.Division division) {
    synchronized (division) {
      Object current = get(role, division);
      call(setRole, current, RaftPeerRole.FOLLOWER);
      call(endFollower, current);
      call(endLeader, current, true);
    }
  }

  /// Makes Ratis run a follower's tasks, such as responding to the leader, on the calling thread
  /// instead of in a thread pool. Call this before the server starts.
  void respondInline(RaftServer.Division division) {
    ((ExecutorService) get(executor, division)).shutdown();
    set(
        executor,
        division,
        new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            1,
            TimeUnit.MINUTES,
            new SynchronousQueue<>(),
            Thread.ofPlatform().daemon().name("relais-log-task").factory()) {
          @Override
          public void execute(Runnable task) {
            if (division.getInfo().isLeader()) { // a leader's tasks can block on the network
              super.execute(task);
            } else {
              task.run();
            }
          }
        });
  }

  /// Installs a [KeptSignal] for the thread that applies entries. Without it, that thread can miss
  /// a commit and sleep for 100 ms.
  void keepCommitSignals(RaftServer.Division division) {
    set(updaterSignal, call(updater, get(state, division)), new KeptSignal(Duration.ofSeconds(1)));
  }

  EntryReader reader(RaftServer.Division division) {
    return new EntryReader(
        index -> cache.locate(division, index), Runtime.getRuntime().maxMemory());
  }

  /// Makes the thread that applies entries use an [EntryReader].
  ///
  /// @param failed gets the reason if an entry cannot be read. Ratis then closes the log without
  ///   passing on the exception
  void redirectReads(RaftServer.Division division, Consumer<Throwable> failed) {
    Object log = division.getRaftLog();
    EntryReader reader = reader(division);
    Class<?> type = updaterLog.getType();
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          try {
            return method.getName().equals("get")
                ? reader.read((long) arguments[0])
                : method.invoke(log, arguments);
          } catch (RaftLogIOException e) {
            failed.accept(e);
            throw e;
          } catch (InvocationTargetException e) {
            failed.accept(e.getTargetException());
            throw e.getTargetException();
          }
        };
    set(
        updaterLog,
        call(updater, get(state, division)),
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /// Returns Ratis's write buffer. Only the thread that writes the log may use the buffer.
  ByteBuffer writeBuffer(RaftServer.Division division) {
    return (ByteBuffer) get(writeBuffer, get(writer, division.getRaftLog()));
  }

  static Object get(Field field, Object of) {
    try {
      return field.get(of);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("Ratis hides its " + field.getName(), e);
    }
  }

  private static void set(Field field, @Nullable Object of, Object value) {
    try {
      field.set(of, value);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("Ratis keeps its " + field.getName(), e);
    }
  }

  static @Nullable Object call(Method method, @Nullable Object on, Object... arguments) {
    try {
      return method.invoke(on, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Ratis has failed in " + method.getName(), e);
    }
  }
}
