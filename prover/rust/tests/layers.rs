//! Checks the imports of the crate's source files: none leads to a higher layer, and none forms a circle.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

/// The directories of `src` and of `src/release`, from the lowest layer to the highest.
const LAYERS: [&str; 8] = [
    "base",
    "format",
    "estimate",
    "weakness",
    "export",
    "transport",
    "set_up",
    "calls",
];

/// The code of each file, by its path below `src` without the extension. A `mod.rs` has the path of its directory.
type Sources = BTreeMap<String, String>;

/// The files that each file imports.
type Imports = BTreeMap<String, BTreeSet<String>>;

fn read(directory: &Path, prefix: &str, sources: &mut Sources) {
    for entry in fs::read_dir(directory).unwrap() {
        let path = entry.unwrap().path();
        let name = format!("{prefix}{}", path.file_stem().unwrap().display());
        if path.is_dir() {
            read(&path, &format!("{name}/"), sources);
            continue;
        }
        let text = fs::read_to_string(path).unwrap();
        let without_tests = text.split("mod tests {").next().unwrap();
        let lines = without_tests
            .lines()
            .filter(|line| !line.trim_start().starts_with("//"));
        sources.insert(
            name.trim_end_matches("/mod").into(),
            Vec::from_iter(lines).join("\n"),
        );
    }
}

/// Reads one path from the start of a text, and returns the paths that its braces expand to.
fn expand(text: &mut &str) -> Vec<Vec<String>> {
    *text = text.trim_start();
    if let Some(rest) = text.strip_prefix('{') {
        let (mut paths, mut rest) = (Vec::new(), rest);
        while !rest.trim_start().starts_with('}') {
            paths.extend(expand(&mut rest));
            rest = rest[rest.find([',', '}']).unwrap()..].trim_start_matches(',');
        }
        *text = &rest.trim_start()[1..];
        return paths;
    }
    let end = text.find(|c: char| !c.is_alphanumeric() && c != '_');
    let (name, rest) = text.split_at(end.unwrap_or(text.len()));
    *text = rest.strip_prefix("::").unwrap_or(rest);
    let tails = if rest.starts_with("::") {
        expand(text)
    } else {
        vec![Vec::new()]
    };
    Vec::from_iter(
        tails
            .into_iter()
            .map(|tail| [vec![name.to_owned()], tail].concat()),
    )
}

/// Returns every path in the code that begins with `crate` or `super`, inside or outside a `use`.
fn paths(mut code: &str) -> Vec<Vec<String>> {
    let mut paths = Vec::new();
    while let Some(start) = ["crate::", "super::"]
        .iter()
        .filter_map(|word| code.find(word))
        .min()
    {
        let is_suffix = code[..start].ends_with('_');
        code = &code[start..];
        let found = expand(&mut code);
        if !is_suffix {
            paths.extend(found);
        }
    }
    paths
}

/// Returns the deepest file on a path of names from a module, if the first name is a file.
fn descend(sources: &Sources, module: &str, names: &[String]) -> Option<String> {
    let file = |len: usize| {
        format!("{module}/{}", names[..len].join("/"))
            .trim_start_matches('/')
            .to_owned()
    };
    (1..=names.len())
        .rev()
        .map(file)
        .find(|file| sources.contains_key(file))
}

fn parent(file: &str) -> &str {
    file.rsplit_once('/').map_or("", |(parent, _)| parent)
}

/// Returns the files that a path can name. A module such as `facts` or `memory` has several files, of which a build selects one.
fn resolve(sources: &Sources, file: &str, path: &[String]) -> Vec<String> {
    let name = &path[1];
    if path[0] == "crate" {
        let exported = || {
            let mut lines = sources["lib"]
                .lines()
                .filter_map(|line| line.strip_prefix("pub use "));
            let origin = lines.find_map(|mut line| {
                expand(&mut line)
                    .into_iter()
                    .find(|path| path.last() == Some(name))
            });
            descend(sources, "", &origin?)
        };
        let target = descend(sources, "", &path[1..]).or_else(exported);
        return vec![target.unwrap_or_else(|| panic!("{file} imports the unknown {path:?}"))];
    }
    // The parent may pass on a name of its own parent. The module of a release calls `release` its `body`.
    let names = Vec::from_iter(
        path.iter()
            .filter(|name| !["super", "body"].contains(&name.as_str()))
            .cloned(),
    );
    let mut module = parent(file);
    while !module.is_empty() {
        if let Some(target) = descend(sources, module, &names) {
            return vec![target];
        }
        module = parent(module);
    }
    let is_variant = |file: &&String| file.contains(&format!("/{name}_"));
    let variants = Vec::from_iter(sources.keys().filter(is_variant).cloned());
    match variants.is_empty() {
        true => vec![parent(file).to_owned()],
        false => variants,
    }
}

/// Returns the imports of all files but the roots, which only declare modules and pass their names on.
fn imports(sources: &Sources) -> Imports {
    let is_root = |file: &str| !file.contains('/') && !LAYERS.contains(&file);
    let files = sources.iter().filter(|(file, _)| !is_root(file));
    let imports = files.map(|(file, code)| {
        let targets = paths(code)
            .into_iter()
            .flat_map(|path| resolve(sources, file, &path));
        let children = code
            .split("use ")
            .skip(1)
            .flat_map(|mut rest| expand(&mut rest));
        let targets = targets.chain(children.filter_map(|path| descend(sources, file, &path)));
        (
            file.clone(),
            targets
                .filter(|target| target != file && !is_root(target))
                .collect(),
        )
    });
    imports.collect()
}

/// Returns the position of a file's layer. The files directly in `release` describe Plonky3, and precede `export`.
fn layer(file: &str) -> usize {
    let name = match Vec::from_iter(file.split('/'))[..] {
        ["release", name] if !LAYERS.contains(&name) => "format",
        ["release", name, ..] | [name, ..] => name,
        [] => unreachable!(),
    };
    let position = LAYERS.iter().position(|&layer| layer == name);
    position.unwrap_or_else(|| panic!("{file} belongs to no layer"))
}

fn upward(imports: &Imports) -> Vec<String> {
    let pairs = imports
        .iter()
        .flat_map(|(file, targets)| targets.iter().map(move |target| (file, target)));
    let pairs = pairs.filter(|(file, target)| layer(target) > layer(file));
    pairs
        .map(|(file, target)| format!("{file} imports {target}"))
        .collect()
}

/// Returns the files that lie on a circle of imports, or between two circles.
fn circular(mut imports: Imports) -> Vec<String> {
    loop {
        let before = imports.clone();
        imports.retain(|file, targets| {
            targets.iter().any(|target| before.contains_key(target))
                && before.values().any(|targets| targets.contains(file))
        });
        if imports.len() == before.len() {
            return imports.into_keys().collect();
        }
    }
}

fn sources() -> Sources {
    let mut sources = Sources::new();
    read(Path::new("src"), "", &mut sources);
    sources
}

#[test]
fn no_import_leads_upward_or_in_a_circle() {
    let imports = imports(&sources());
    assert_eq!(upward(&imports), [""; 0]);
    assert_eq!(circular(imports), [""; 0]);
}

#[test]
fn every_form_of_a_wrong_import_is_found() {
    for (file, line, target) in [
        (
            "export/call",
            "use crate::{Error, calls::{route::Route}};",
            "calls/route",
        ),
        (
            "export/call",
            "crate::transport::engine::stop();",
            "transport/engine",
        ),
        ("base/limits", "use crate::Job as Other;", "calls/job"),
        (
            "release/export/uni",
            "use super::super::set_up::light;",
            "release/set_up/light",
        ),
        (
            "release/facts_08",
            "use super::body::export::config;",
            "release/export/config",
        ),
    ] {
        let mut sources = sources();
        sources.get_mut(file).unwrap().push_str(line);
        let imports = imports(&sources);
        assert_eq!(upward(&imports), [format!("{file} imports {target}")]);
        assert!(circular(imports).contains(&file.to_owned()), "{line}");
    }

    let mut sources = sources();
    sources
        .get_mut("base/checksum")
        .unwrap()
        .push_str("use super::warning;");
    assert_eq!(
        circular(imports(&sources)),
        ["base/checksum", "base/warning"]
    );
}
