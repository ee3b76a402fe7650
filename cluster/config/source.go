package config

// Source says where a node's configuration was read from.
type Source uint8

const (
	// OwnFile is config.toml in the data directory.
	OwnFile Source = iota
	// NamedFile is a file that the operator has named with --config.
	NamedFile
	// NoFile means that no file was found, so the node has the defaults.
	NoFile
)
