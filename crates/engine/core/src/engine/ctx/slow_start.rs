//! TCP slow start for the first bulk data on a connection (RFC 5681, RFC 6928).

use super::Ctx;
use crate::engine::process::Conn;
use crate::engine::time::SimDuration;

/// Ten segments of 1,448 bytes.
const INITIAL_WINDOW_BYTES: u32 = 14_480;
/// Linux's default limit of a send buffer (`tcp_wmem`), beyond which the window stops growing.
const WINDOW_MAX_BYTES: u32 = 4 << 20;
/// On shorter links, the measured processing times already include these round trips.
const ROUND_TRIP_MIN: SimDuration = SimDuration::from_millis(1);

#[doc(hidden)]
impl Ctx<'_> {
    /// Delays the next message on a connection that has carried no bulk data yet.
    pub fn slow_start(&mut self, conn: Conn, bytes: u32) {
        if self.is_open(conn) && ROUND_TRIP_MIN <= self.core.mean_round_trip(conn) {
            let sent_at = self.work_done();
            self.core.add_round_trips(conn, waits_for_window(bytes), sent_at);
        }
    }
}

/// The window doubles with each round trip.
fn waits_for_window(bytes: u32) -> u16 {
    let windows = bytes.min(WINDOW_MAX_BYTES).div_ceil(INITIAL_WINDOW_BYTES).max(1);
    u16::try_from(windows.ilog2()).expect("a logarithm is small")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn window_doubles_each_round_trip() {
        let sizes = [0, 14_480, 14_481, 43_440, 65_536, u32::MAX];
        assert_eq!(sizes.map(waits_for_window), [0, 0, 1, 1, 2, 8]);
    }
}
