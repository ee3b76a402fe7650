package backup

import (
	"bytes"
	"io"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

// chunk is a message of Backup or BackupVoter. The last message has the digest of the stream and the name of its sender.
type chunk interface {
	GetData() []byte
	GetDigest() []byte
	GetVoter() string
}

// incoming reads the data of a stream of chunks.
type incoming struct {
	next    func() (chunk, error) // returns io.EOF at the end
	hash    *blake3.Hasher
	pending []byte
	digest  []byte
	voter   string
	err     error // what every further Read returns
}

// Read implements io.Reader. It returns io.EOF only if the stream is complete and has the digest of its last message.
func (in *incoming) Read(p []byte) (int, error) {
	for len(in.pending) == 0 && in.err == nil {
		in.err = in.advance()
	}
	if in.err != nil {
		return 0, in.err
	}
	n := copy(p, in.pending)
	in.pending = in.pending[n:]
	return n, nil
}

func (in *incoming) advance() error {
	m, err := in.next()
	switch {
	case err == nil:
		in.pending = m.GetData()
		in.digest = m.GetDigest()
		in.voter = m.GetVoter()
		_, err = in.hash.Write(in.pending)
	case err != io.EOF:
	case len(in.digest) != len(fsm.Digest{}):
		err = fault.New(fault.CodeUnreachable, "the backup stream ended before it was complete")
	case !bytes.Equal(in.hash.Sum(nil), in.digest):
		err = errDamagedInTransit()
	}
	return err
}

func errDamagedInTransit() error {
	return fault.New(fault.CodeBackup, "the backup does not match its digest: it was damaged in transit")
}

// receive passes a stream to read, and then checks that it is complete. Its digest must equal want, unless want is empty.
func receive[C chunk](stream interface {
	Receive() (C, error)
	io.Closer
}, want []byte, read func(*incoming) error) error {
	defer stream.Close()
	in := &incoming{hash: blake3.New(), next: func() (chunk, error) { return stream.Receive() }}
	err := read(in)
	if err == nil {
		_, err = io.Copy(io.Discard, in)
	}
	switch {
	case in.err != nil && in.err != io.EOF: // The caller must see a broken stream as such, and not as a damaged backup.
		return in.err
	case err == nil && len(want) > 0 && !bytes.Equal(in.digest, want):
		return errDamagedInTransit()
	}
	return err
}

// fileInto returns a function that reads a proof or a blob of a circuit into b.
func fileInto(b *[]byte) func(*incoming) error {
	return func(from *incoming) (err error) {
		*b, err = io.ReadAll(io.LimitReader(from, MaxProofBytes+1))
		if len(*b) > MaxProofBytes {
			return fault.New(fault.CodeTooBig, "a file of the backup is larger than the limit of %d bytes", MaxProofBytes)
		}
		return err
	}
}
