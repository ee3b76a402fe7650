package device

import (
	"errors"
	"fmt"
	"os"
	"syscall"

	"rpp-node/prover/registered"
)

// standardFiles is the descriptor of the Unix socket on which a device's process receives memory files.
const standardFiles = 3

// SendFile passes a memory file over a Unix socket. It must precede the Task frame that needs the file.
func SendFile(socket, file *os.File) error {
	c, err := file.SyscallConn()
	if err != nil {
		return err
	}
	failed := c.Control(func(fd uintptr) {
		err = syscall.Sendmsg(int(socket.Fd()), []byte{0}, syscall.UnixRights(int(fd)), nil, 0)
	})
	return errors.Join(failed, os.NewSyscallError("sendmsg", err))
}

// StandardFile receives the next file that the worker has passed to this process, for Options.File.
func StandardFile() (*os.File, error) {
	const descriptorBytes = 4
	control := make([]byte, syscall.CmsgSpace(descriptorBytes))
	_, n, _, _, err := syscall.Recvmsg(standardFiles, make([]byte, 1), control, syscall.MSG_DONTWAIT)
	if err != nil {
		return nil, os.NewSyscallError("recvmsg", err)
	}
	if messages, _ := syscall.ParseSocketControlMessage(control[:n]); len(messages) == 1 {
		if fds, _ := syscall.ParseUnixRights(&messages[0]); len(fds) == 1 {
			syscall.CloseOnExec(fds[0])
			return os.NewFile(uintptr(fds[0]), "witness"), nil
		}
	}
	return nil, errors.New("the worker's message has no file")
}

// witness gives a task its witness, and returns the function that removes the witness from this process.
func (s *server) witness(t *Task) (release func(), err error) {
	if !t.Attached {
		return func() { clear(t.Witness) }, nil
	}
	if s.o.File == nil {
		return nil, fmt.Errorf("%w: this device takes no attached traces", ErrFrame)
	}
	file, err := s.o.File()
	if err != nil {
		return nil, fmt.Errorf("device: attached traces: %w", err)
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	if info.Size() > registered.MaxAttachedBytes {
		return nil, fmt.Errorf("%w: the attached traces have %d bytes", ErrFrame, info.Size())
	}
	// A read-only mapping shares the worker's pages, and does not count towards RLIMIT_DATA.
	if t.Witness, err = syscall.Mmap(int(file.Fd()), 0, int(info.Size()), syscall.PROT_READ, syscall.MAP_PRIVATE); err != nil {
		return nil, fmt.Errorf("device: mapping attached traces: %w", err)
	}
	return func() { _ = syscall.Munmap(t.Witness) }, nil // it fails only for what Mmap has not returned
}
