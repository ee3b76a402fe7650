// Package leader runs the leader's state machine (cluster/internal/leader/leaderstate) on a real node. It
// connects the state machine to worker streams, the Raft log, the voters and a clock, and makes no
// decisions itself.
//
// Every voter has a Leader, which is active only while its node is the Raft leader. Each term
// starts from only the replicated state and the workers' announcements. The node creates and runs
// the Leader. The API calls Submit for a job, Aggregate for an aggregation, Session for each
// worker's stream, and View for status.
//
// The goroutine that calls Run is the event loop. Only that goroutine accesses a term's state;
// other goroutines send it functions to run. A term starts one goroutine for each request to a
// voter and for each proposal, and they exit with the term. A session runs on its caller's
// goroutine, with one reader and one writer goroutine. It returns when the term ends, and the
// reader exits at the latest when the stream is closed after that.
package leader
