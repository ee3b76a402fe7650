package main

import (
	"bufio"
	"crypto/rand"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/identity"
	"rpp-node/prover/plaintext"
)

// passphraseFlag says where the passphrase of a sealed root comes from.
type passphraseFlag struct {
	Passphrase string `name:"passphrase-file" help:"File with the passphrase of the sealed root; without it RPP_PASSPHRASE, or it is asked for." placeholder:"FILE" type:"path"`
}

// maxPassphraseFile bounds the file: 1024 bytes are a passphrase, in UTF-16 twice as many.
const maxPassphraseFile = 4 << 10

// read finds the passphrase. A text may have been sealed as it stands in its file, with
// marks that editors put there, so there can be a second reading to try.
func (f passphraseFlag) read(of string) (readings []string, err error) {
	if f.Passphrase != "" {
		b, err := readFile(f.Passphrase, maxPassphraseFile)
		if err != nil {
			return nil, fmt.Errorf("--passphrase-file: %w", err)
		}
		return passphraseIn(b), nil
	}
	if text := os.Getenv("RPP_PASSPHRASE"); text != "" {
		return passphraseIn([]byte(text)), nil
	}
	text, err := askSecretly("passphrase of " + of + ": ")
	if err != nil {
		return nil, usageError{fmt.Errorf("the passphrase of %s is needed: name a file with --passphrase-file, or set RPP_PASSPHRASE", of)}
	}
	return []string{text}, nil
}

// passphraseIn reads a passphrase file: the text without what editors add, then with the
// spaces around it, then the bytes as they are, as far as these differ.
func passphraseIn(file []byte) []string {
	raw := strings.TrimRight(string(file), "\r\n")
	text, err := plaintext.UTF8(file)
	if err != nil {
		return []string{raw}
	}
	return slices.Compact([]string{strings.TrimSpace(string(text)), strings.TrimRight(string(text), "\r\n"), raw})
}

// askSecretly asks at the terminal, which shows nothing of the answer.
func askSecretly(prompt string) (string, error) {
	t, err := os.OpenFile("/dev/tty", os.O_RDWR, 0)
	if err != nil {
		return "", err
	}
	defer t.Close()
	old, err := unix.IoctlGetTermios(int(t.Fd()), getTermios)
	if err != nil {
		return "", err
	}
	quiet := *old
	quiet.Lflag &^= unix.ECHO
	ctx, stop := interruptible() // a Ctrl-C must not leave the terminal silent
	defer stop()
	if err := unix.IoctlSetTermios(int(t.Fd()), setTermios, &quiet); err != nil {
		return "", err
	}
	defer func() {
		_ = unix.IoctlSetTermios(int(t.Fd()), setTermios, old)
		fmt.Fprintln(t)
	}()
	fmt.Fprint(t, prompt)
	type answer struct {
		line string
		err  error
	}
	got := make(chan answer, 1)
	go func() {
		line, err := bufio.NewReader(t).ReadString('\n')
		got <- answer{line, err}
	}()
	select {
	case a := <-got:
		return strings.TrimRight(a.line, "\r\n"), a.err
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

// maxSealedRoot bounds the file of a sealed root.
const maxSealedRoot = 16 << 10

// readSealedRoot reads a sealed root, which takes no passphrase.
func readSealedRoot(file string) (*identity.SealedRoot, error) {
	b, err := readFile(file, maxSealedRoot)
	if err != nil {
		return nil, err
	}
	s, err := identity.ParseSealedRoot(b)
	if err != nil {
		return nil, usageError{fmt.Errorf("%s: %s", file, fault.Of(err).Message)}
	}
	return s, nil
}

// unseal opens a root.
func (f passphraseFlag) unseal(s *identity.SealedRoot, file string) (*identity.CA, []byte, error) {
	readings, err := f.read(file)
	if err != nil {
		return nil, nil, err
	}
	for _, text := range readings {
		var root *identity.CA
		if root, err = s.Open([]byte(text), time.Now, rand.Reader); err == nil {
			return root, []byte(text), nil
		}
		if !fault.Is(err, fault.CodePassphrase) {
			break
		}
	}
	return nil, nil, fmt.Errorf("%s: %w", file, err)
}
