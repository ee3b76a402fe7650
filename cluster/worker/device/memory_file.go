package device

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"syscall"

	"rpp-node/prover/engine/handover"
	"rpp-node/prover/usercircuit/registered"
)

// A device is a child process of the worker, and gets its requests as frames on a pipe. Sending a large witness that way
// would copy it, so the worker puts it in a memory file (anonymous shared memory) instead:
//
//  1. The worker passes the file's descriptor over a Unix socket (SendFile).
//  2. The worker writes the task's frame, with WitnessInFile set, to the pipe.
//  3. The device reads the frame, takes the descriptor from the socket (ReceiveFile), and maps the file read-only.
//
// Files have no IDs: a frame that needs a file gets the next one on the socket. Large preprocessed values of a circuit
// arrive in the same way. The error messages call a file's contents "attached traces".

// fileSocketFD is the descriptor of the Unix socket on which a device's process receives memory files.
const fileSocketFD = 3

// SendFile passes a memory file over a Unix socket. It must precede the frame that needs the file.
// padding is the number of unused bytes at the end of the file, whose size may be rounded up to whole pages.
func SendFile(socket, file *os.File, padding int64) error {
	c, err := file.SyscallConn()
	if err != nil {
		return err
	}
	controlErr := c.Control(func(fd uintptr) {
		err = syscall.Sendmsg(int(socket.Fd()), binary.AppendUvarint(nil, uint64(padding)), syscall.UnixRights(int(fd)), nil, 0)
	})
	return errors.Join(controlErr, os.NewSyscallError("sendmsg", err))
}

// ReceiveFile returns the next file that the worker has passed to this process, and the file's padding. It does not
// block, because the worker sends a file before the frame that needs it. It implements Options.ReceiveFile.
func ReceiveFile() (file *os.File, padding uint64, err error) {
	const descriptorBytes = 4
	// The message's data is the padding, and its control part has the descriptor.
	data, control := make([]byte, binary.MaxVarintLen64), make([]byte, syscall.CmsgSpace(descriptorBytes))
	_, controlBytes, _, _, err := syscall.Recvmsg(fileSocketFD, data, control, syscall.MSG_DONTWAIT)
	if err != nil {
		return nil, 0, os.NewSyscallError("recvmsg", err)
	}
	padding, _ = binary.Uvarint(data)
	if messages, _ := syscall.ParseSocketControlMessage(control[:controlBytes]); len(messages) == 1 {
		if fds, _ := syscall.ParseUnixRights(&messages[0]); len(fds) == 1 {
			syscall.CloseOnExec(fds[0])
			return os.NewFile(uintptr(fds[0]), "witness"), padding, nil
		}
	}
	return nil, 0, errors.New("the worker's message has no file")
}

// openWitness makes t.Witness refer to the task's witness, and returns the function that removes the witness from this
// process. The task's flags say where the witness is:
//
//	t.UsesKeptWitness   in this process, where an earlier task has left it so that this task can continue its split
//	                    proof; if it is gone, t.Witness stays nil
//	t.WitnessInFile     in the next memory file
//	neither             in the frame, so t.Witness is already set
//
// A witness from a memory file is recorded in s.witnessOwner under this task's ID, by which the worker can ask for it
// back (see Recover).
func (s *server) openWitness(t *Task) (release func(), err error) {
	if t.UsesKeptWitness {
		if kept := s.witnessOwner.claimedWitness(); kept != nil {
			t.Witness = kept.Bytes()
			s.witnessOwner.current.Store(&fileWitness{kept.Witness, t.ID})
		}
		return func() {}, nil // The earlier task's release function has not run yet, and will remove the witness.
	}
	if !t.WitnessInFile {
		return func() { clear(t.Witness) }, nil
	}
	m, err := s.mapFile()
	if err != nil {
		return nil, err
	}
	m.claim = func() error { return s.claimWitness(t.ID) }
	w := handover.New(m.bytes, m)
	t.Witness = m.bytes
	s.witnessOwner.current.Store(&fileWitness{w, t.ID})
	return func() {
		s.witnessOwner.current.Store(nil)
		w.Release()
		m.close()
	}, nil
}

// mappedFile is a mapped memory file. A proof that copies the traces out of it would hold the witness twice. To avoid
// that, mappedFile implements handover.Memory: the proof can claim the file from the worker, and then free its pages as
// it copies them (see handover.go).
type mappedFile struct {
	file  *os.File
	bytes []byte
	claim func() error // waits until the worker no longer reads the file; set only for a witness

	// freesLate is set if the system cannot free a part of a file. freed then records the ranges that the proof has
	// given up, and the method Settle frees the file as a whole.
	freesLate bool
	freed     freedRanges
}

// mapFile maps the next memory file that the worker has passed.
func (s *server) mapFile() (_ *mappedFile, err error) {
	if s.o.ReceiveFile == nil {
		return nil, fmt.Errorf("%w: this device takes no attached traces", ErrFrame)
	}
	file, padding, err := s.o.ReceiveFile()
	if err != nil {
		return nil, fmt.Errorf("device: attached traces: %w", err)
	}
	defer func() {
		if err != nil {
			file.Close()
		}
	}()
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	size := uint64(info.Size()) - padding
	if size > registered.MaxAttachedBytes { // A padding that exceeds the file makes size wrap round, and fails here too.
		return nil, fmt.Errorf("%w: the attached traces have %d bytes", ErrFrame, size)
	}
	// A read-only mapping shares the worker's pages, and does not count towards RLIMIT_DATA.
	mapped, err := syscall.Mmap(int(file.Fd()), 0, int(size), syscall.PROT_READ, syscall.MAP_SHARED)
	if err != nil {
		return nil, fmt.Errorf("device: mapping attached traces: %w", err)
	}
	return &mappedFile{file: file, bytes: mapped, freesLate: !CanPunchHoles()}, nil
}

// Claim implements handover.Memory.
func (m *mappedFile) Claim() error { return m.claim() }

func (m *mappedFile) close() {
	_ = syscall.Munmap(m.bytes) // It fails only for a slice that Mmap has not returned.
	m.file.Close()
}
