package io.relais.features.telemetry.database;

import io.relais.rest.Call;
import io.relais.rules.history.Deletion;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The databases of a node, as the InfluxDB API uses them. A database is a data rule that gets its
/// points from InfluxDB clients instead of from MQTT messages.
///
/// Owner: any thread that may block.
public interface Databases {
  /// Returns the names of the databases in alphabetical order.
  List<String> names();

  /// Whether the database exists. Unlike [#names], this also finds a database that another node of
  /// the cluster has just created.
  boolean exists(String name);

  /// How long a database keeps points.
  Duration retention(String name);

  /// The name of a database's only retention policy.
  String retentionPolicy(String name);

  /// Returns why this node cannot accept points now, or null if it can.
  @Nullable String writeProblem();

  /// Creates a database, which is stored as a data rule. Does nothing if a database with exactly
  /// this name exists. Never changes an existing rule.
  ///
  /// @throws QueryException if the name is invalid, or if it is used (ignoring case) by another
  ///   database, a data rule, or the remaining points of a deleted data rule
  void create(Call call, String name, Duration retention, String retentionPolicy)
      throws InterruptedException;

  /// Writes lines of line protocol, and returns when the accepted lines are stored durably.
  ///
  /// @param bytes the length of `lines`
  /// @param unitNanos the precision of the timestamps
  /// @throws IOException if the database cannot accept points now. The request can be retried
  WriteResult write(String name, InputStream lines, long bytes, long unitNanos)
      throws IOException, InterruptedException;

  /// Waits until this node knows the series of all acknowledged points, because a deletion selects
  /// among them. A paused history cannot learn new series, but may need the deletion to resume.
  ///
  /// @return a warning if the history is paused, or null
  /// @throws QueryException if the node lacks series for another reason
  @Nullable String prepareDeletion(String name) throws IOException, InterruptedException;

  /// Deletes points on all nodes, and notes that in the audit log.
  ///
  /// @param query the text of the request, for the audit log
  /// @throws QueryException if a deletion covers only a part of a 15-minute summary. Nothing is
  ///   deleted then
  void delete(Call call, String name, List<Deletion> deletions, String query)
      throws IOException, InterruptedException;

  /// Waits until queries can read the points that were written so far.
  ///
  /// @return why a query of the database may still be incomplete, or null
  @Nullable String catchUp(String name) throws InterruptedException;
}
