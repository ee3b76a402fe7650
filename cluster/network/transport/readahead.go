package transport

import "net"

// readAheadBytes is the most that a readAhead takes from the network in one system call.
const readAheadBytes = 128 << 10

// readAhead lies below the TLS of a connection that carries traces. crypto/tls reads about one record at a time, and for
// traces these calls cost more than another copy. Only one goroutine reads.
type readAhead struct {
	net.Conn
	buffer, unread []byte // the buffer is nil until TLS asks for a large record
}

func (r *readAhead) Read(p []byte) (int, error) {
	if len(r.unread) == 0 {
		if len(p) < recordBytes/2 {
			return r.Conn.Read(p)
		}
		if r.buffer == nil {
			r.buffer = make([]byte, readAheadBytes)
		}
		n, err := r.Conn.Read(r.buffer)
		if n == 0 { // Otherwise the next read repeats any error.
			return 0, err
		}
		r.unread = r.buffer[:n]
	}
	n := copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}
