//! Stops the engine at the program's request.

use crate::base::limits::end_running_calls;
use crate::transport::engine;

/// Stops the engine, including the engines that call clusters, and waits until they have exited.
///
/// The engine exits with the program anyway. Call this function to free its memory earlier, or
/// before the program waits for all its child processes. The next call starts a new engine.
///
/// Running calls of a key or a `Prover` return [`Cancelled`](crate::Error::Cancelled), and running free functions
/// [fall back](crate#fallback). An [attached](crate#clusters) job fails if no worker has its traces yet.
pub fn stop_engine() {
    engine::stop(end_running_calls);
}
