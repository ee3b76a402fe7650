//width:any

package split

import "io"

// Peer is the connection to another participant of a proof, in a form that serves both widths of a field element. It
// converts to a Link.
type Peer struct {
	// Stream is closed at the first error. Closing it is also the way to give up on a participant that stands still.
	Stream io.ReadWriteCloser
	// Err is the first error. Proofs then go on without the participant.
	Err            error
	Sent, Received int64 // bytes
}
