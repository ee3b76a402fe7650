//width:31

package ntt

import (
	"os"
	"sync"

	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/platform/kernels"
)

const (
	// A wide matrix has at least wideColumns columns and wideWords words.
	wideColumns, wideWords = 10 * lane, 1 << 20
	// Its blocks have 2^logTileRows rows, unless that gives more than 2^maxTopLog blocks.
	logTileRows = 7
	// A tile has at most tileColumns columns. It has at most tileWords words, unless it would be narrower than a panel.
	// The full width is no power of two, so that the rows of a butterfly lie in different sets of the L1 cache.
	tileColumns, tileWords = 15 * lane, 128 << 10
)

// tilesSetting is "on" if all wide matrices are extended in tiles, and "off" if none are. Tiles move about three times
// as many bytes as panels, so they may be slower where many cores share the memory bandwidth.
var tilesSetting = sync.OnceValue(func() string { return os.Getenv("RPP_NTT_TILES") })

// inTiles reports whether tiles are used to compute so many cosets from a matrix of 2^log rows.
//
// With AVX-512, tiles take 0.5 to 0.9 of the time of panels on a Skylake Xeon. With AVX2, a panel is fetched while
// the panel before it is computed (side.go), and tiles take 0.8 to 1.3 on an EPYC. That needs a second coset, however,
// and tiles take 0.6 to 1.0 for a single coset. NEON has not been measured.
func inTiles(width, log, cosets int, in Order) bool {
	if cosets == 0 || log < minBlockedLog || width < wideColumns || width<<log < wideWords || tilesSetting() == "off" {
		return false
	}
	if tilesSetting() == "on" || kernels.Active() == kernels.AVX512 {
		return true
	}
	return kernels.Active() == kernels.AVX2 && cosets == 1 && in == Reversed && log >= minStagedLog
}

// extendInTiles is ExtendInBlocks with short blocks and wide tiles.
//
// Each worker takes the same buffers as for panels, and uses only their beginning. A prediction of memory therefore
// holds for both methods, which matters because a cluster predicts on one machine and proves on another.
func extendInTiles(f *field.Field, each For, cosets [][]field.Elem, values []field.Elem, width, log, buffers int, in Order, from, shift field.Elem) {
	stores := &tileStores{rows: buffers << log}
	defer stores.release()
	newTiled(f, each, width, log, stores).extend(cosets, values, in, from, shift)
}

// newTiled chooses the blocks and tiles for buffers of the given stores.
func newTiled(f *field.Field, each For, width, log int, stores *tileStores) *blocked {
	e := &blocked{f: f, each: each, width: width, log: log, top: min(log-logTileRows, maxTopLog), strip: tileColumns, borrow: stores.borrow}
	e.prefetches = kernels.Active() == kernels.AVX512
	words := min(tileWords, stores.rows*panelColumns)
	e.tile = min(max(words>>(log-e.top), panelColumns), tileColumns)
	return e
}

// tileStores keeps the buffers of one extension between its tasks.
type tileStores struct {
	rows int // of a buffer, which is as wide as a panel
	mu   sync.Mutex
	idle []matrix.Matrix
}

func (s *tileStores) borrow(use func([]field.Elem)) {
	store := s.take()
	use(store.Values)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.idle = append(s.idle, store)
}

func (s *tileStores) take() matrix.Matrix {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.idle) == 0 {
		return matrix.Get(s.rows, panelColumns)
	}
	store := s.idle[len(s.idle)-1]
	s.idle = s.idle[:len(s.idle)-1]
	return store
}

func (s *tileStores) release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, store := range s.idle {
		store.Put()
	}
	s.idle = nil
}
