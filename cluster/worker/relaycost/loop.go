package relaycost

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"os"
	"syscall"
	"time"
)

// loopTimeout ends a measurement on a system whose sockets cannot buffer a step.
const loopTimeout = 30 * time.Second

// A loop is a TLS 1.3 connection from this process to itself. It has no address, so nobody else can reach it.
type loop struct{ sender, receiver *tls.Conn }

func newLoop() (*loop, error) {
	server, client, err := tlsConfigs()
	if err != nil {
		return nil, err
	}
	a, b, err := socketPair()
	if err != nil {
		return nil, err
	}
	l := &loop{tls.Client(a, client), tls.Server(b, server)}
	accepted := make(chan error)
	go func() { accepted <- l.receiver.Handshake() }()
	if err := errors.Join(l.sender.Handshake(), <-accepted); err != nil {
		l.close()
		return nil, err
	}
	return l, nil
}

// close sends no alert, because nobody reads it.
func (l *loop) close() {
	l.sender.NetConn().Close()
	l.receiver.NetConn().Close()
}

func tlsConfigs() (server, client *tls.Config, err error) {
	const name = "relaycost.invalid"
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		return nil, nil, err
	}
	template := &x509.Certificate{DNSNames: []string{name}, NotAfter: time.Now().Add(time.Hour)}
	encoded, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		return nil, nil, err
	}
	certificate, err := x509.ParseCertificate(encoded)
	if err != nil {
		return nil, nil, err
	}
	roots := x509.NewCertPool()
	roots.AddCert(certificate)
	server = &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{{Certificate: [][]byte{encoded}, PrivateKey: private}}}
	client = &tls.Config{MinVersion: tls.VersionTLS13, RootCAs: roots, ServerName: name, DynamicRecordSizingDisabled: true}
	return server, client, nil
}

func socketPair() (a, b net.Conn, err error) {
	syscall.ForkLock.RLock() // A device that starts meanwhile must not inherit the sockets.
	ends, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err == nil {
		syscall.CloseOnExec(ends[0])
		syscall.CloseOnExec(ends[1])
	}
	syscall.ForkLock.RUnlock()
	if err != nil {
		return nil, nil, os.NewSyscallError("socketpair", err)
	}
	a, errA := connOf(ends[0])
	b, errB := connOf(ends[1])
	if err := errors.Join(errA, errB); err != nil {
		for _, conn := range []net.Conn{a, b} {
			if conn != nil {
				conn.Close()
			}
		}
		return nil, nil, err
	}
	return a, b, nil
}

// connOf takes over the descriptor of a socket. It may return a connection together with an error.
func connOf(descriptor int) (net.Conn, error) {
	file := os.NewFile(uintptr(descriptor), "socket")
	defer file.Close()
	conn, err := net.FileConn(file)
	if err != nil {
		return nil, err
	}
	const bufferBytes = 4 * stepBytes // The kernel's own records count too.
	socket := conn.(*net.UnixConn)
	return conn, errors.Join(socket.SetWriteBuffer(bufferBytes), socket.SetReadBuffer(bufferBytes), socket.SetDeadline(time.Now().Add(loopTimeout)))
}
