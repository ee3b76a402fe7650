// Package recipe makes the rows of a table from short records: what a row says that no other
// follows from, such as the input of a permutation. A record is a few per cent of its rows.
//
// Called by the gadgets that make traces. Make runs on as many goroutines as there are
// processors, and none outlives it. Rows are a function of their record alone.
package recipe
