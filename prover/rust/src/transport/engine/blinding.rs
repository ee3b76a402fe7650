//! Keeps a hiding batch with shared buses away from the engine of the previous release.

use std::collections::BTreeMap;

use super::process::Engine;
use crate::base::limits::Deadline;
use crate::export::call::Call;
use crate::format::definition::LookupKind;
use crate::{Error, Weakness};

/// From this version of the protocol on, the engine draws new blinding messages for each proof.
const RENEWING_VERSION: u8 = 13;

/// Refuses a hiding call whose tables share a bus, if the engine would not renew its blinding.
pub(super) fn check_renewal(
    engine: &Engine,
    call: &dyn Call,
    deadline: &Deadline,
) -> Result<(), Error> {
    if !call.hides()
        || engine.version() >= RENEWING_VERSION
        || deadline.accepted().contains(Weakness::RevealedBus)
    {
        return Ok(());
    }
    let mut first_users = BTreeMap::new();
    for (position, table) in call.lookups().into_iter().enumerate() {
        for column in table.lookups {
            let is_named = !matches!(column.kind, LookupKind::Local);
            if is_named && *first_users.entry(column.bus).or_insert(position) != position {
                return Err(Error::unavailable(
                    "this rpp-node is too old to renew the blinding of a hiding batch, \
                     which needs version 13 of the protocol",
                ));
            }
        }
    }
    Ok(())
}
