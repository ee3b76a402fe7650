//go:build !portable

package device

import (
	"bytes"
	"os"
	"runtime"
	"strings"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"rpp-node/prover/platform/testenv"
)

// refuseHoles makes fallocate fail on the test's own thread, which ends with the test.
func refuseHoles(t *testing.T) {
	runtime.LockOSThread()
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS}, // the number of the call
		{Code: unix.BPF_JMP | unix.BPF_JEQ | unix.BPF_K, K: unix.SYS_FALLOCATE, Jf: 1},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EOPNOTSUPP)},
		{Code: unix.BPF_RET | unix.BPF_K, K: unix.SECCOMP_RET_ALLOW},
	}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		t.Fatal(err)
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	if _, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, uintptr(unsafe.Pointer(&program))); errno != 0 {
		t.Skipf("this system has no seccomp filters: %v", errno)
	}
}

func TestWitnessIsFreedWithoutHolePunching(t *testing.T) {
	const name, size, kept = "witness-without-holes", 1 << 20, 100
	testenv.FullOnly(t, "an emulator has no seccomp filters")
	refuseHoles(t)
	fd, err := unix.MemfdCreate(name, unix.MFD_CLOEXEC)
	if err != nil {
		t.Fatal(err)
	}
	file := os.NewFile(uintptr(fd), name)
	witness := bytes.Repeat([]byte{7}, size)
	if _, err := file.Write(witness); err != nil {
		t.Fatal(err)
	}
	s := &server{o: Options{ReceiveFile: func() (*os.File, uint64, error) { return file, 0, nil }}}
	m, err := s.mapFile()
	if err != nil {
		t.Fatal(err)
	}
	defer m.close()
	if !m.FreesLate() {
		t.Error("the prediction would leave the witness out")
	}
	m.Free(kept, size-kept)
	m.Settle()
	if !bytes.Equal(m.bytes[:kept], witness[:kept]) {
		t.Error("the bytes that were not freed have changed")
	}
	mappings, err := os.ReadFile("/proc/self/maps")
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(mappings), name) || file.Close() == nil {
		t.Error("the device still holds the file")
	}
}
