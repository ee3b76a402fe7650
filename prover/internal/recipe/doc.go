// Package recipe generates the rows of a table from short records. A record contains only the
// values from which the rest of its rows can be computed, such as the input of a permutation. It is
// a few per cent of the size of its rows.
//
// The gadgets use this package to generate traces. Make uses one goroutine for each CPU core, and
// they all end before Make returns. Rows depend only on their own record.
package recipe
