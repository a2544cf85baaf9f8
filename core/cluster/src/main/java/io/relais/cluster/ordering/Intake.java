package io.relais.cluster.ordering;

import io.relais.cluster.ordering.Requests.Submission;
import io.relais.storage.Admission;
import io.relais.storage.Outcome;

/// The checks that a node makes before it applies one of its own commands, or sends it to the log.
///
/// Owner: the applier.
record Intake(DiskSpace space, Admission admission) {
  /// If the command is refused, sets its outcome.
  ///
  /// @param isFullElsewhere see [DiskSpace#hasRoomFor]
  boolean admits(Submission submission, boolean isFullElsewhere) {
    Outcome refusal = submission.series == null ? null : submission.series.refusal;
    if (refusal == null) {
      refusal = admission.refusal(submission.command);
    }
    if (refusal == null && !space.hasRoomFor(submission, isFullElsewhere)) {
      refusal = DiskSpace.FULL;
    }
    if (refusal != null) {
      submission.setOutcome(refusal);
      admission.onRefused(submission.command);
    }
    return refusal == null;
  }
}
