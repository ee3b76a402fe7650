// Package config reads and validates a node's TOML configuration file.
//
// Parsing is strict. An unknown key, a value out of range and contradictory settings are errors
// that name the key and say what to write instead. Every setting has a default, so an empty file
// is valid. docs/configuration.md lists the settings, and a test compares that page with Default.
//
// The commands of cmd/rpp-node read the file, apply their flags on top of it, and build the node
// from the result. The package starts no goroutines.
package config
