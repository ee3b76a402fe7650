// Package handover lets a prover take over the only copy of a registered job's witness.
//
// Any one coset of the traces' extension determines the traces, so a prover that is short of memory need not keep
// the witness beside that coset. It frees the witness's tables as it copies them (Witness.Take), and only the small
// parts between the tables stay where they were. A participant that joins the proof later gets the witness from
// Witness.Read, which recovers a few columns at a time.
//
// The package knows only bytes, and serves all fields. A Witness is safe for concurrent use.
package handover
