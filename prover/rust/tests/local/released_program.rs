//! A program for the previous release runs unchanged, and without a warning.

use crate::cluster::Dev;
use crate::isolation::{Isolated, scratch};

#[path = "../data/program_0_9_0.rs"]
mod program;

#[test]
fn the_program_of_the_guides_runs_unchanged() {
    let data = scratch().join("dev");
    Isolated::new().warns(&[], || {
        let _dev = Dev::start(&data);
        program::run(&data.join("validator-dev")).unwrap();
    });
}
