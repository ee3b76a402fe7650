//go:build !amd64

package linesum

// addVectors adds no words, because this architecture has no kernel.
func (*Sum) addVectors(_, _ []uint32) int { return 0 }
