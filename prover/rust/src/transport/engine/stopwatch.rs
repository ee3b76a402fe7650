//! Measures how long this program has waited for the engine.

use std::time::{Duration, Instant};

/// A waiting thread reads the stopwatch several times in this period. A longer gap means that the
/// program was idle, suspended or short of CPU time, and the engine may have been so too.
const MAX_GAP: Duration = Duration::from_millis(250);

/// A stopwatch that runs only while it is read regularly.
#[derive(Default)]
pub(super) struct Stopwatch {
    last: Option<Instant>,
    total: Duration,
}

impl Stopwatch {
    /// Returns the time since the first reading, without long gaps between readings.
    pub(super) fn read(&mut self, now: Instant) -> Duration {
        // The readings of several threads can arrive out of order.
        let last = self.last.unwrap_or(now);
        self.total += now.saturating_duration_since(last).min(MAX_GAP);
        self.last = Some(last.max(now));
        self.total
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_suspension_does_not_count() {
        let (start, mut stopwatch) = (Instant::now(), Stopwatch::default());
        let readings = [0, 50, 20, 100, 3_600_000, 3_600_050].map(|millis| {
            stopwatch
                .read(start + Duration::from_millis(millis))
                .as_millis()
        });
        assert_eq!(readings, [0, 50, 50, 100, 350, 400]);
    }
}
