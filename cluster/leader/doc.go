// Package leader runs a term's decisions (cluster/internal/leaderstate) on a node: it gives them
// streams, the log, the voters and a clock. Every voter has a Leader; it acts only while its node
// leads, and starts each term from nothing but the replicated state and what the workers announce.
//
// The node (cluster/node) makes one, runs it, and calls it from the API: Submit for a
// job, Session for each worker's stream, View for status.
//
// Goroutines: Run's caller is the loop, which alone touches a term's state; everybody else
// hands it functions. A term starts one goroutine for each question to a voter and each
// proposal; they end with the term. A session runs on its caller's goroutine, with one that
// reads the stream and one that writes it: it returns when the term ends, and the reader ends
// when the stream does, after that at the latest.
//
// What always holds: nothing is decided here.
package leader
