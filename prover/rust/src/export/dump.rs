//! Writes the files of each call into the directory that `RPP_DUMP` names.

use std::fs::{DirBuilder, File, OpenOptions};
use std::io::{self, Seek, SeekFrom, Write};
#[cfg(unix)]
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use crate::base::host::check_file_size;
use crate::base::{settings, warning};
use crate::export::call::{Call, export, preprocessed_values};
use crate::format::as_bytes;
use crate::format::traces::Traces;

/// The files of one call.
pub(crate) struct Dump {
    /// Their path without an extension.
    stem: PathBuf,
}

impl Dump {
    /// Writes definition, statement and traces if `RPP_DUMP` is set. A failure is only a warning.
    pub(crate) fn write(call: &dyn Call) -> Option<Self> {
        let directory = settings::output("RPP_DUMP")?;
        let dump = Self::try_write(call, &directory);
        let directory = directory.display();
        warning::once(&match &dump {
            Ok(_) => format!(
                "RPP_DUMP is set, so every call is written to {directory}. \
                 The files ending in .traces contain the witness."
            ),
            Err(error) => format!("RPP_DUMP cannot write a call to {directory}: {error}."),
        });
        dump.ok()
    }

    /// Adds the proof.
    pub(crate) fn add_proof(self, proof: &[u8]) {
        if let Err(error) = check_file_size(proof.len() as u64)
            .and_then(|()| self.create("proof"))
            .and_then(|mut file| file.write_all(proof))
        {
            warning::once(&format!("RPP_DUMP cannot write a proof: {error}."));
        }
    }

    fn try_write(call: &dyn Call, directory: &Path) -> Result<Self, Box<dyn std::error::Error>> {
        let outline = call.outline()?;
        let encoded = export(call, &outline)?;
        let values = preprocessed_values(call, &outline)?;
        let traces = Traces::new(outline.parameters.prime, &outline.shapes);

        let words: usize = values.iter().map(Vec::len).sum();
        let definition_len = encoded.body.len() + size_of::<u32>() * (1 + words);
        for len in [definition_len, encoded.statement.len(), traces.len()] {
            check_file_size(len as u64)?;
        }

        let (dump, mut file) = Self::reserve(directory)?;
        file.write_all(&encoded.body)?;
        file.write_all(&u32::from(!values.is_empty()).to_le_bytes())?;
        for rows in &values {
            file.write_all(as_bytes(rows))?;
        }

        dump.create("statement")?.write_all(&encoded.statement)?;

        let mut file = dump.create("traces")?;
        file.set_len(traces.len() as u64)?;
        for (offset, bytes) in traces.pieces(0..traces.len()) {
            file.seek(SeekFrom::Start(offset as u64))?;
            file.write_all(&bytes)?;
        }
        Ok(dump)
    }

    /// Takes an unused name by creating its definition file.
    fn reserve(directory: &Path) -> io::Result<(Self, File)> {
        static CALLS: AtomicU64 = AtomicU64::new(0);

        let mut builder = DirBuilder::new();
        #[cfg(unix)]
        builder.mode(0o700);
        builder.recursive(true).create(directory)?;
        loop {
            let name = format!("{}-{:04}", std::process::id(), CALLS.fetch_add(1, Relaxed));
            let dump = Self {
                stem: directory.join(name),
            };
            match dump.create("circuit") {
                // An earlier process had the same number.
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
                file => return Ok((dump, file?)),
            }
        }
    }

    fn create(&self, extension: &str) -> io::Result<File> {
        let mut options = OpenOptions::new();
        #[cfg(unix)]
        options.mode(0o600);
        options
            .write(true)
            .create_new(true)
            .open(self.stem.with_extension(extension))
    }
}
