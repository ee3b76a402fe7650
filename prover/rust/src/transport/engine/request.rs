//! The frame that says what a call is for.

use std::borrow::Cow;

use crate::base::limits::Deadline;
use crate::format::Put;
use crate::format::definition::Encoded;
use crate::format::parts::{Answer, ReadPiece};
use crate::transport::JobId;
use crate::{Error, Weakness};

/// From this version of the protocol on, a request ends with flags.
const FLAGS_VERSION: u8 = 13;

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Action {
    Prove = 0,
    Check = 1,
    Submit = 2,
    Collect = 3,
    Convert = 4,
    Commit = 5,
    CommitLightly = 6,
    SubmitRegistered = 7,
    Find = 8,
    Progress = 9,
    Cancel = 10,
    Abandon = 11,
    Follow = 12,
    CheckIdentity = 13,
    CheckCircuit = 14,
}

/// Returns the level of the preprocessed Merkle tree at the given distance from the root.
type ReadNodes<'a> = dyn Fn(usize) -> Option<Vec<u32>> + 'a;

/// A request has no `Debug` text, so that no message can contain the seed.
pub(super) struct Request<'a> {
    pub action: Action,
    pub threads: usize,
    pub encoded: &'a Encoded,
    /// The seed of the masks, if the circuit hides.
    pub seed: Option<&'a [u8; 32]>,
    /// The job that the request is about.
    pub job: Option<&'a JobId>,
    /// The idempotency key of the job to submit, find or cancel, or nothing.
    pub idempotency_key: &'a str,
    /// The proof that is converted.
    pub proof: &'a [u8],
    /// Receives the pieces of a commitment.
    pub pieces: Option<&'a ReadPiece<'a>>,
    /// Answers the questions of a light set-up.
    pub answer: Option<&'a Answer<'a>>,
    /// Saves the engine the hashing of the preprocessed columns.
    pub nodes: Option<&'a ReadNodes<'a>>,
    /// Runs once the engine has the request. Its error ends the call.
    pub meanwhile: Option<&'a dyn Fn() -> Result<(), Error>>,
    /// Asks the engine to verify its proof.
    pub verifies: bool,
    /// Asks an engine with a GPU to fail rather than prove on the CPU.
    pub requires_gpu: bool,
    pub deadline: &'a Deadline,
}

impl<'a> Request<'a> {
    /// Returns a request that has nothing but its action.
    pub(super) fn new(action: Action, deadline: &'a Deadline) -> Self {
        static NOTHING: Encoded = Encoded {
            body: Vec::new(),
            statement: Vec::new(),
            setting: Vec::new(),
            values_checksum: 0,
        };
        Self {
            action,
            threads: 1,
            encoded: &NOTHING,
            seed: None,
            job: None,
            idempotency_key: "",
            proof: &[],
            pieces: None,
            answer: None,
            nodes: None,
            meanwhile: None,
            verifies: false,
            requires_gpu: false,
            deadline,
        }
    }

    /// Returns the request for a set-up.
    pub(super) fn for_pieces(
        action: Action,
        threads: usize,
        encoded: &'a Encoded,
        pieces: &'a ReadPiece<'a>,
        deadline: &'a Deadline,
    ) -> Self {
        Self {
            threads,
            encoded,
            pieces: Some(pieces),
            ..Self::new(action, deadline)
        }
    }

    /// Returns the parts of the frame in a version of the protocol.
    pub(super) fn encode(&self, version: u8, defers: bool) -> [Cow<'a, [u8]>; 3] {
        // The body of a wide table has megabytes, so it is not copied.
        let (mut head, body, mut frame) = (Vec::new(), &self.encoded.body, Vec::new());
        head.word(self.action as u32);
        head.size(self.threads);
        head.size(body.len());
        frame.bytes(&self.encoded.statement);
        frame.bytes(self.seed.map_or(&[], |seed| seed));
        frame.bytes(self.job.map_or(&[], |job| job));
        frame.word(defers.into());
        let (left_ms, priority, max_workers) = match self.action {
            Action::Submit | Action::SubmitRegistered => self.deadline.urgency(),
            _ => (0, 0, 0),
        };
        frame.extend(left_ms.to_le_bytes());
        frame.extend(priority.to_le_bytes());
        frame.word(max_workers);
        frame.bytes(self.proof);
        frame.extend(self.encoded.values_checksum.to_le_bytes());
        let leaks = (self.deadline.accepted().iter()).filter(|known| known.leaks());
        let names = Vec::from_iter(leaks.map(Weakness::name));
        frame.bytes(names.join(",").as_bytes());
        frame.bytes(self.idempotency_key.as_bytes());
        frame.word(self.deadline.has_fallback().into());
        if version >= FLAGS_VERSION {
            frame.word(u32::from(self.verifies) | u32::from(self.requires_gpu) << 1);
        }
        [head.into(), body.into(), frame.into()]
    }
}
