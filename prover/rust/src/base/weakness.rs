//! The names of the known weaknesses. They are those of `rpp-node`'s commands.

use std::fmt;

/// A known way in which a circuit or its configuration can leak the witness or prove a false statement.
///
/// The crate [refuses](crate#weaknesses) each of them, unless it is accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Weakness {
    /// A hiding table has too few rows for the values that the queries reveal.
    ShortTable,
    /// Hiding FRI has fewer random codewords than the degree of the extension field.
    FewCodewords,
    /// The Merkle trees of a hiding proof have salts of fewer than 124 bits, or none.
    ShortSalt,
    /// The tables of a hiding batch share a bus without blinding it.
    RevealedBus,
    /// A table is shorter than the Merkle cap, so nothing binds its rows.
    TableBelowCap,
    /// Poseidon2 has fewer rounds than Plonky3's default, or round constants that are not random.
    WeakHash,
    /// A message of a lookup needs no counterpart.
    UnsoundLookup,
    /// The prover can choose periodic values. A key never has this weakness, because its AIRs or its caller fix them.
    UnboundPeriodic,
    /// The parameters give fewer proven bits than the security floor.
    LowSecurity,
}

impl Weakness {
    pub(crate) const ALL: [Self; 9] = [
        Self::ShortTable,
        Self::FewCodewords,
        Self::ShortSalt,
        Self::RevealedBus,
        Self::TableBelowCap,
        Self::WeakHash,
        Self::UnsoundLookup,
        Self::UnboundPeriodic,
        Self::LowSecurity,
    ];

    /// Returns the name that `RPP_ACCEPT_WEAKNESS`, the rules of `check` and `rpp-node`'s commands take.
    pub fn name(self) -> &'static str {
        match self {
            Self::ShortTable => "short-table",
            Self::FewCodewords => "few-codewords",
            Self::ShortSalt => "short-salt",
            Self::RevealedBus => "revealed-bus",
            Self::TableBelowCap => "table-below-cap",
            Self::WeakHash => "weak-hash",
            Self::UnsoundLookup => "unsound-lookup",
            Self::UnboundPeriodic => "unbound-periodic",
            Self::LowSecurity => "low-security",
        }
    }

    pub(crate) fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|known| known.name() == name)
    }

    /// Reports whether the weakness can leak a witness. The others can prove a false statement.
    pub(crate) fn leaks(self) -> bool {
        matches!(
            self,
            Self::ShortTable | Self::FewCodewords | Self::ShortSalt | Self::RevealedBus
        )
    }
}

impl fmt::Display for Weakness {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// The weaknesses that the user has accepted, with one bit for each.
#[derive(Clone, Copy, Default)]
pub(crate) struct Accepted(u16);

impl Accepted {
    pub(crate) fn with(self, weakness: Weakness) -> Self {
        Self(self.0 | 1 << weakness as u16)
    }

    pub(crate) fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    pub(crate) fn contains(self, weakness: Weakness) -> bool {
        self.0 & 1 << weakness as u16 != 0
    }

    pub(crate) fn iter(self) -> impl Iterator<Item = Weakness> {
        let all = Weakness::ALL.into_iter();
        all.filter(move |&weakness| self.contains(weakness))
    }
}

impl fmt::Debug for Accepted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.iter()).finish()
    }
}
