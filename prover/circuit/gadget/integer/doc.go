// Package integer implements integer arithmetic and the strict ordering of digests in circuits. An
// integer is stored in a row of a family's table as 16-bit limbs, least significant limb first.
//
// A circuit includes Table, which range-checks four limbs at a time. The circuit's own tables
// declare integers with U64 and U128, and constrain them with a Relation. A Relation is an exact
// linear equation, and can express sums, differences, comparisons and quotients. Trace generators
// make the same calls on a Recorder. The costs are:
//
//	value                         columns   messages
//	U64                           4         1
//	U128                          8         2
//	Relation of two summands      0         0
//	Relation with larger carries  0         1 for every 4 limbs
//	Less of two digests           12        2, of three 3
//
// If the table has degree 3, two messages of a row share one lookup column.
//
// There are two alternative designs: storing bytes in the rows themselves, and a table of all 2^16
// limbs. These are the proof sizes with production parameters, in a circuit that also has 2^12
// permutations:
//
//	                   this package        bytes in the rows   all limbs
//	3 U64 in a row     255 KiB             250 KiB             343 KiB
//	12 U64 in a row    294 KiB             345 KiB             396 KiB
//
// A Recorder is not safe for concurrent use. The package starts no goroutines.
package integer
