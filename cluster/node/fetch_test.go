package node

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"io"
	"log"
	"net/http"
	"testing"
	"testing/synctest"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/api/proto/rpp/internalv1/internalv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// holder is another node as this one sees it.
type holder struct {
	internalv1connect.UnimplementedPeerServiceHandler
	serve func() (*internalv1.ChunkResponse, error)
	asked int
}

func (h *holder) Chunk(context.Context, *internalv1.ChunkRequest) (*internalv1.ChunkResponse, error) {
	h.asked++
	r, err := h.serve()
	return r, err
}

// at has the holder listen with a certificate of the cluster, for a role.
func (h *holder) at(t *testing.T, w *world, role identity.Role) string {
	t.Helper()
	_, key, err := ed25519.GenerateKey(rand.Reader)
	check(t, err)
	csr, err := identity.NewCSR(key)
	check(t, err)
	chain, err := w.node("voter-1").identity.Issuer().Issue(csr, identity.Grant{Role: role})
	check(t, err)
	l := tls.NewListener(listen(w.net.Transport()), &tls.Config{
		Certificates: []tls.Certificate{{Certificate: identity.EncodeChain(chain), PrivateKey: key}}, NextProtos: []string{"h2"}, MinVersion: tls.VersionTLS13,
	})
	mux := http.NewServeMux()
	services := connect.NewServer()
	internalv1connect.RegisterPeerServiceHandler(services, h)
	connecthttp.Mount(mux, services, connecthttp.WithReadMaxBytes(0))
	s := &http.Server{Handler: mux, ErrorLog: log.New(io.Discard, "", 0), Protocols: new(http.Protocols)}
	s.Protocols.SetHTTP2(true)
	go s.Serve(l)
	t.Cleanup(func() { s.Close() })
	return l.Addr().String()
}

// A voter that serves wrong bytes, of whatever kind, costs an attempt and not the artifact.
func TestNextHolderIsAsked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, w := start(t, 1, 0)
		n := w.leader()
		// believe has the node take these addresses for the other voters'.
		believe := func(list ...string) {
			var all view.Told
			for _, a := range list {
				all.Voters = append(all.Voters, &internalv1.Peer{ApiAddress: a})
			}
			n.view.Learn(&all)
		}
		file := bytes.Repeat([]byte("a proof "), 1000)
		wrong := bytes.Clone(file)
		wrong[0] ^= 1
		answer := func(b []byte, count uint32, size int) func() (*internalv1.ChunkResponse, error) {
			return func() (*internalv1.ChunkResponse, error) {
				return &internalv1.ChunkResponse{Data: b, Count: count, Size: uint64(size)}, nil
			}
		}
		honest := &holder{serve: answer(file, 1, len(file))}
		good := honest.at(t, w, identity.Voter)
		for name, lie := range map[string]func() (*internalv1.ChunkResponse, error){
			"other bytes":    answer(wrong, 1, len(file)),
			"fewer bytes":    answer(file[:10], 1, 10),
			"another length": answer(file[:10], 1, len(file)),
			"a size of zero": answer(nil, 0, 0),
			"a vast size":    answer(file, 1<<31, 1<<62),
			"an error": func() (*internalv1.ChunkResponse, error) {
				return nil, connect.NewError(connect.CodeInternal, io.ErrUnexpectedEOF.Error())
			},
		} {
			t.Log("the liar answers with", name)
			liar := &holder{serve: lie}
			bad := liar.at(t, w, identity.Voter)
			believe(bad, good)
			d := fsm.DigestOf(file)
			if err := n.replica.Fetch(t.Context(), artifact.Witness, d); err != nil {
				t.Fatal(err)
			}
			if liar.asked == 0 {
				t.Error("the liar was not asked: this shows nothing")
			}
			if got, err := n.stores.Artifacts.Get(artifact.Digest(d)); err != nil || !bytes.Equal(got, file) {
				t.Errorf("it holds %d bytes: %v", len(got), err)
			}
			if err := n.stores.Artifacts.DropWitness(artifact.Digest(d)); err != nil {
				t.Fatal(err)
			}
		}

		// All holders lie.
		believe((&holder{serve: answer(wrong, 1, len(file))}).at(t, w, identity.Voter))
		if err := n.replica.Fetch(t.Context(), artifact.Proof, fsm.DigestOf(file)); !fault.Is(err, fault.CodeCorrupt) {
			t.Errorf("%v, want %s", err, fault.CodeCorrupt)
		}

		// A worker listens where a voter was.
		worker := &holder{serve: answer(file, 1, len(file))}
		believe(worker.at(t, w, identity.Worker))
		if err := n.replica.Fetch(t.Context(), artifact.Proof, fsm.DigestOf(file)); err == nil || worker.asked > 0 {
			t.Errorf("a worker was asked %d times for a proof: %v", worker.asked, err)
		}
	})
}
