//! The limit that `RPP_MEMORY_LIMIT` sets, and frugal mode.

use p3_field_08::PrimeCharacteristicRing;
use rpp_p3::v08::Prover;

use crate::hiding::config;
use crate::isolation::{Isolated, children, engine, eventually, kill, prove_tiny};
use crate::v08::circuits::{Counter, F, PLAIN};

#[test]
fn a_proof_beyond_the_limit_is_made_in_frugal_mode() {
    let test = Isolated::new().env("RPP_MEMORY_LIMIT", "1MiB");
    test.warns(&["it is made in frugal mode"], || {
        // Frugal mode saves memory on wide matrices, and the random codewords make them wide.
        let config = config(64, 2);
        let prove = || {
            let trace = Counter::trace_with(1 << 14);
            Prover::local()?.prove(&config, &PLAIN, trace, &[F::ZERO])
        };

        // The refusal names the least memory that suffices, which is that of frugal mode.
        let refusal = prove().err().unwrap();
        assert_eq!(refusal.code(), "too-large");
        let least = refusal
            .to_string()
            .split(' ')
            .find_map(|word| word.parse::<u32>().ok());
        kill(engine());
        eventually(|| children().is_empty());
        // SAFETY: No other thread of this process uses the environment.
        unsafe { std::env::set_var("RPP_MEMORY_LIMIT", format!("{}MiB", least.unwrap())) };
        assert_eq!(prove().err(), None);
    });
}

#[test]
fn a_wrong_limit_is_reported_and_ignored() {
    let test = Isolated::new()
        .env("RPP_FALLBACK", "off")
        .env("RPP_MEMORY_LIMIT", "much");
    let stderr = test.warns(&[], || {
        prove_tiny();
        // The engine's messages have all been passed on once it is reaped.
        kill(engine());
        eventually(|| children().is_empty());
    });
    assert!(stderr.contains("RPP_MEMORY_LIMIT is ignored"), "{stderr}");
}
