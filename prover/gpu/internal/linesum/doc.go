// Package linesum computes the host's side of the checksums with which a hiding proof on a GPU is checked.
//
// A checksum adds up lines of 32-bit words, each line times its own random weights, modulo 2^64. The difference of two words
// times a weight does not wrap around, so it takes another value for each of the 2^32 weights. With four independent weights
// for each line, two different matrices therefore have the same checksum with a probability of at most 2^-128,
// however large they are. The sums need no reduction, which makes them cheaper than sums in a field.
//
// The package starts no goroutines.
package linesum
