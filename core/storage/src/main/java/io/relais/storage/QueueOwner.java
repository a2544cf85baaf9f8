package io.relais.storage;

/// What a [Queue] belongs to.
sealed interface QueueOwner permits StoredSession, SharedQueue {}
