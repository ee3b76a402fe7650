package device

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"syscall"

	"rpp-node/prover/handover"
	"rpp-node/prover/registered"
)

// fileSocketFD is the descriptor of the Unix socket on which a device's process receives memory files.
const fileSocketFD = 3

// SendFile passes a memory file over a Unix socket. It must precede the frame that needs the file.
// The padding is the number of bytes that the file has after the witness.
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

// ReceiveFile receives the next file that the worker has passed to this process and its padding, for Options.ReceiveFile.
func ReceiveFile() (file *os.File, padding uint64, err error) {
	const descriptorBytes = 4
	data, control := make([]byte, binary.MaxVarintLen64), make([]byte, syscall.CmsgSpace(descriptorBytes))
	_, n, _, _, err := syscall.Recvmsg(fileSocketFD, data, control, syscall.MSG_DONTWAIT)
	if err != nil {
		return nil, 0, os.NewSyscallError("recvmsg", err)
	}
	padding, _ = binary.Uvarint(data)
	if messages, _ := syscall.ParseSocketControlMessage(control[:n]); len(messages) == 1 {
		if fds, _ := syscall.ParseUnixRights(&messages[0]); len(fds) == 1 {
			syscall.CloseOnExec(fds[0])
			return os.NewFile(uintptr(fds[0]), "witness"), padding, nil
		}
	}
	return nil, 0, errors.New("the worker's message has no file")
}

// openWitness gives a task its witness, and returns the function that removes the witness from this process.
func (s *server) openWitness(t *Task) (release func(), err error) {
	if t.UsesKeptWitness {
		if kept := s.witnessOwner.claimedWitness(); kept != nil {
			t.Witness = kept.Bytes()
			s.witnessOwner.current.Store(&fileWitness{kept.Witness, t.ID})
		}
		return func() {}, nil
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

// mappedFile is the memory file of a witness. It implements handover.Memory.
type mappedFile struct {
	file  *os.File
	bytes []byte
	claim func() error

	freesLate bool        // the system cannot punch holes into the file
	freed     freedRanges // only if freesLate is set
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
	if size > registered.MaxAttachedBytes {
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
	_ = syscall.Munmap(m.bytes) // It fails only for what Mmap has not returned.
	m.file.Close()
}
