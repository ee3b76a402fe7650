//! The reasons for which the engine makes no proof.

use std::fmt;

use super::weakness::Weakness;

/// The reason for which the engine made no proof.
///
/// The text of an error is its cause. [`code`](Self::code) identifies the kind of error for
/// programs, and [`remedy`](Self::remedy) says what to do. No error contains the value of a cell.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Error {
    /// The engine does not support this configuration or AIR.
    #[non_exhaustive]
    Unsupported {
        /// The part that is not supported.
        reason: String,
        /// What the user can do.
        remedy: String,
    },
    /// The arguments do not fit together, so upstream could not make a valid proof either.
    #[non_exhaustive]
    Invalid {
        /// The mismatch.
        reason: String,
        /// What the user can do.
        remedy: String,
    },
    /// A saved key belongs to another circuit. Make the set-up again, and update the verifiers.
    #[non_exhaustive]
    StaleKey {
        /// What has changed.
        reason: String,
    },
    /// The bytes are not a saved key that this crate can read.
    #[non_exhaustive]
    DamagedKey {
        /// What is wrong with them.
        reason: String,
    },
    /// The verifier of a key refuses a proof that the program has given or named.
    #[non_exhaustive]
    InvalidProof {
        /// The verifier's complaint.
        reason: String,
        /// What the user can do.
        remedy: String,
    },
    /// The traces break a constraint or leave a bus unbalanced.
    #[non_exhaustive]
    Unsatisfied {
        /// The position of the table in the batch.
        table: Option<usize>,
        /// The first failing row.
        row: Option<usize>,
        /// The position of the failing constraint among those that the AIR asserts.
        constraint: Option<usize>,
        /// The name of the unbalanced bus. A local lookup has the name of its table.
        bus: Option<String>,
        /// The same facts as a sentence.
        reason: String,
        /// What the user can do.
        remedy: String,
    },
    /// The circuit or its configuration has a [known weakness](crate#weaknesses) that the caller has not accepted.
    #[non_exhaustive]
    Weak {
        /// The kind of weakness.
        weakness: Weakness,
        /// Its place and its cause.
        reason: String,
        /// What the user can do.
        remedy: String,
    },
    /// The proof exceeds a limit of the engine or the memory of the machine.
    #[non_exhaustive]
    TooLarge {
        /// What is needed, and the limit.
        reason: String,
        /// What the user can do.
        remedy: String,
    },
    /// The engine cannot be started or does not speak this crate's protocol, or the cluster is down
    /// or full.
    #[non_exhaustive]
    Unavailable {
        /// Why the engine or the cluster is not available.
        reason: String,
        /// What the user can do.
        remedy: String,
    },
    /// The identity cannot submit jobs: it is missing, damaged, expired or removed, or it has another role.
    #[non_exhaustive]
    Identity {
        /// Why the identity cannot be used.
        reason: String,
        /// What the user can do.
        remedy: String,
    },
    /// The cluster has no such job for this identity, or has deleted it.
    #[non_exhaustive]
    NoJob {
        /// The job that is missing.
        reason: String,
    },
    /// The job has failed because its traces are gone, for example with the program that was to send them.
    #[non_exhaustive]
    TracesLost {
        /// The cause, with the cluster's error code.
        reason: String,
    },
    /// The cluster does not prove this job, for example because of its security floor or a limit.
    #[non_exhaustive]
    Refused {
        /// The cause, with the cluster's error code.
        reason: String,
        /// What the user can do.
        remedy: String,
    },
    /// The engine failed or ended during the call.
    #[non_exhaustive]
    Engine {
        /// What happened.
        reason: String,
    },
    /// Upstream's verifier refused the engine's proof.
    #[non_exhaustive]
    Rejected {
        /// The verifier's complaint.
        reason: String,
    },
    /// The call exceeded the limit of `Prover::with_time_limit` or `Prover::with_deadline`.
    #[non_exhaustive]
    TimedOut {
        /// A sentence that names the limit.
        reason: String,
    },
    /// A [`Cancellation`](crate::Cancellation) or [`stop_engine`](crate::stop_engine) ended the call, or the job was cancelled.
    #[non_exhaustive]
    Cancelled {
        /// How the call was ended.
        reason: String,
    },
}

impl Error {
    /// Returns a code for the kind of error, which stays the same in all versions of the crate.
    ///
    /// The codes are `unsupported`, `invalid`, `stale-key`, `damaged-key`, `invalid-proof`, `unsatisfied`, `weak`,
    /// `too-large`, `unavailable`, `identity`, `no-job`, `traces-lost`, `refused`, `engine`, `rejected`, `timed-out` and `cancelled`.
    pub fn code(&self) -> &'static str {
        match self {
            Self::Unsupported { .. } => "unsupported",
            Self::Invalid { .. } => "invalid",
            Self::StaleKey { .. } => "stale-key",
            Self::DamagedKey { .. } => "damaged-key",
            Self::InvalidProof { .. } => "invalid-proof",
            Self::Unsatisfied { .. } => "unsatisfied",
            Self::Weak { .. } => "weak",
            Self::TooLarge { .. } => "too-large",
            Self::Unavailable { .. } => "unavailable",
            Self::Identity { .. } => "identity",
            Self::NoJob { .. } => "no-job",
            Self::TracesLost { .. } => "traces-lost",
            Self::Refused { .. } => "refused",
            Self::Engine { .. } => "engine",
            Self::Rejected { .. } => "rejected",
            Self::TimedOut { .. } => "timed-out",
            Self::Cancelled { .. } => "cancelled",
        }
    }

    /// Returns a sentence that says what the user can do.
    pub fn remedy(&self) -> &str {
        match self {
            Self::Unsupported { remedy, .. }
            | Self::Invalid { remedy, .. }
            | Self::Unsatisfied { remedy, .. }
            | Self::Weak { remedy, .. }
            | Self::TooLarge { remedy, .. }
            | Self::Unavailable { remedy, .. }
            | Self::InvalidProof { remedy, .. }
            | Self::Identity { remedy, .. }
            | Self::Refused { remedy, .. } => remedy,
            Self::StaleKey { .. } => "Make the set-up again, and give verifiers its key.",
            Self::DamagedKey { .. } => "Make the set-up again, and save its bytes unchanged.",
            Self::TracesLost { .. } => "Submit the job again.",
            Self::NoJob { .. } => "Check the ID and the identity, or submit the job again.",
            Self::TimedOut { .. } => "Raise the time limit, or prove a smaller circuit.",
            Self::Cancelled { .. } => "Repeat the call if you still need the proof.",
            Self::Engine { .. } => {
                "Check that the machine has enough memory. If the failure repeats, report it \
                 with the files that RPP_DUMP=DIR writes, which contain the witness."
            }
            Self::Rejected { .. } => {
                "A stand-in must have the same proofs as your configuration, and a git revision of \
                 Plonky3 the same proofs as its release. If neither is the cause, report this with \
                 the files that RPP_DUMP=DIR writes, which contain the witness."
            }
        }
    }

    /// Returns the cause, the code and the remedy, for a warning or a panic.
    pub(crate) fn in_full(&self) -> String {
        format!("{self} [{}]. {}", self.code(), self.remedy())
    }

    /// Reports whether the prover has found that the preprocessed values do not give their commitment.
    pub(crate) fn blames_commitment(&self) -> bool {
        self.to_string().contains("E236-preprocessed-values")
    }

    pub(crate) fn unsupported(reason: impl Into<String>) -> Self {
        Self::Unsupported {
            reason: reason.into(),
            remedy: "Use a configuration that rpp-node's docs/use/rust.md lists, or give \
                     one to set_stand_in or Prover::like as a stand-in for your own types, \
                     or call Plonky3's prover directly."
                .into(),
        }
    }

    pub(crate) fn invalid(reason: impl Into<String>) -> Self {
        Self::Invalid {
            reason: reason.into(),
            remedy: "Correct the arguments of the call.".into(),
        }
    }

    /// Refuses a weakness. The remedy says how to remove it, and this function adds how to accept it, unless there is an obstacle.
    pub(crate) fn weak(
        weakness: Weakness,
        problem: &str,
        remedy: &str,
        obstacle: Option<&str>,
    ) -> Self {
        let accept = format!("Prover::accept_weakness(Weakness::{weakness:?})");
        let (risk, consent) = match weakness {
            Weakness::LowSecurity => (
                "a false statement could have a valid proof",
                "call Prover::with_security_floor".to_owned(),
            ),
            _ if weakness.leaks() => (
                "the proof could reveal the witness",
                format!("set RPP_ACCEPT_WEAKNESS={weakness}, or call {accept}"),
            ),
            _ => (
                "a false statement could have a valid proof",
                format!("call {accept}"),
            ),
        };
        Self::Weak {
            weakness,
            reason: format!("{risk}: {problem} ({weakness})"),
            remedy: match obstacle {
                None => format!("{remedy} To accept the risk, {consent}."),
                Some(obstacle) => {
                    format!("{remedy} The risk cannot be accepted, because {obstacle}.")
                }
            },
        }
    }

    pub(crate) fn too_large(reason: impl Into<String>) -> Self {
        Self::TooLarge {
            reason: reason.into(),
            remedy: "Prove a smaller circuit, or give the process more memory.".into(),
        }
    }

    pub(crate) fn unavailable(reason: impl Into<String>) -> Self {
        Self::Unavailable {
            reason: reason.into(),
            remedy: "Install the rpp-node that was released with this crate, \
                     and put it on PATH or name it in RPP_NODE."
                .into(),
        }
    }

    pub(crate) fn engine(reason: impl Into<String>) -> Self {
        let reason = reason.into();
        Self::Engine { reason }
    }

    pub(crate) fn rejected(reason: impl Into<String>) -> Self {
        let reason = reason.into();
        Self::Rejected { reason }
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (Self::Unsupported { reason, .. }
        | Self::Invalid { reason, .. }
        | Self::Unsatisfied { reason, .. }
        | Self::Weak { reason, .. }
        | Self::TooLarge { reason, .. }
        | Self::Unavailable { reason, .. }
        | Self::Refused { reason, .. }
        | Self::InvalidProof { reason, .. }
        | Self::Identity { reason, .. }
        | Self::StaleKey { reason }
        | Self::DamagedKey { reason }
        | Self::NoJob { reason }
        | Self::TracesLost { reason }
        | Self::Engine { reason }
        | Self::Rejected { reason }
        | Self::TimedOut { reason }
        | Self::Cancelled { reason }) = self;
        f.write_str(reason)
    }
}

impl std::error::Error for Error {}
