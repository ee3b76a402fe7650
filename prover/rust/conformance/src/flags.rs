//! Command-line flags of the form `--name value`.

use std::str::FromStr;

pub struct Flags(Vec<(String, String)>);

impl Flags {
    pub fn parse(arguments: &[String]) -> Result<Self, String> {
        let pair = |pair: &[String]| match pair {
            [name, value] if name.starts_with("--") => Ok((name.clone(), value.clone())),
            _ => Err(format!("expected a flag and its value at {:?}", pair[0])),
        };
        arguments
            .chunks(2)
            .map(pair)
            .collect::<Result<_, _>>()
            .map(Self)
    }

    /// Removes a flag and returns its last value.
    pub fn take<T: FromStr>(&mut self, name: &str) -> Result<Option<T>, String> {
        let value = self.0.iter().rfind(|flag| flag.0 == name).cloned();
        self.0.retain(|flag| flag.0 != name);
        let parse = |(_, text): (_, String)| {
            text.parse()
                .map_err(|_| format!("{text:?} is not a valid value for {name}"))
        };
        value.map(parse).transpose()
    }

    /// Refuses the flags that were not taken.
    pub fn finish(self) -> Result<(), String> {
        match self.0.first() {
            Some((name, _)) => Err(format!("unknown flag {name}")),
            None => Ok(()),
        }
    }
}
