//! A temporary folder for the files of one run.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

pub struct Workspace(PathBuf);

fn at(path: &Path) -> impl Fn(io::Error) -> String {
    move |error| format!("{}: {error}", path.display())
}

impl Workspace {
    pub fn new() -> Result<Self, String> {
        let name = format!("rpp-conformance-{}", std::process::id());
        let workspace = Self(std::env::temp_dir().join(name));
        fs::create_dir(&workspace.0).map_err(at(&workspace.0))?;
        Ok(workspace)
    }

    pub fn path(&self) -> &Path {
        &self.0
    }

    pub fn read(&self, name: &str) -> Result<Vec<u8>, String> {
        let path = self.0.join(name);
        fs::read(&path).map_err(at(&path))
    }

    pub fn write(&self, name: &str, bytes: &[u8]) -> Result<(), String> {
        let path = self.0.join(name);
        fs::write(&path, bytes).map_err(at(&path))
    }

    /// Renames the file that has this extension to `case.EXTENSION`.
    pub fn adopt(&self, extension: &str) -> Result<(), String> {
        let entries = fs::read_dir(&self.0).map_err(at(&self.0))?;
        let found = (entries.flatten().map(|entry| entry.path()))
            .find(|path| path.extension().is_some_and(|e| e == extension))
            .ok_or_else(|| format!("RPP_DUMP did not produce a .{extension} file"))?;
        fs::rename(&found, self.0.join("case").with_extension(extension)).map_err(at(&found))
    }

    pub fn clear(&self) -> Result<(), String> {
        fs::remove_dir_all(&self.0)
            .and_then(|()| fs::create_dir(&self.0))
            .map_err(at(&self.0))
    }

    /// Moves the files to a folder that outlives the run, and returns that folder.
    pub fn keep(&self, label: &str) -> Result<PathBuf, String> {
        let kept = self.0.with_extension(label);
        fs::rename(&self.0, &kept)
            .and_then(|()| fs::create_dir(&self.0))
            .map_err(at(&kept))?;
        Ok(kept)
    }
}

impl Drop for Workspace {
    fn drop(&mut self) {
        // A folder that cannot be removed does not change the result of the run.
        let _ = fs::remove_dir_all(&self.0);
    }
}
