package view

const (
	// MaxSeeds limits the addresses that a token or a joining node is given.
	MaxSeeds = 8
)
