package merkle

import (
	"encoding/binary"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/hash/bytehash"
	"rpp-node/prover/internal/hash/keccak"
	"rpp-node/prover/poseidon2"
)

// Suite hashes rows and nodes. Implementations are immutable and safe for concurrent use.
type Suite interface {
	Kind() Kind
	// HashRow is the digest of one leaf: the rows of all matrices of a height, one
	// after the other.
	HashRow(row []field.Elem) Digest
	// Compress is the digest of a node with the given children.
	Compress(left, right *Digest) Digest
	// HashRows sets dst[i] to HashRow of the i-th rows of all matrices, one after the
	// other. dst overlaps no matrix.
	HashRows(dst []Digest, mats ...Rows)
	// CompressPairs sets dst[i] to Compress of nodes[2i] and nodes[2i+1]. dst and nodes do
	// not overlap.
	CompressPairs(dst, nodes []Digest)
}

// Rows are consecutive rows of a matrix: row i is Values[i·Width : (i+1)·Width].
type Rows struct {
	Width  int
	Values []field.Elem
}

// NewSuite returns the suite of that kind over f.
func NewSuite(k Kind, f *field.Field) Suite {
	if k.Algebraic() {
		return NewPoseidon2Suite(poseidon2.New(f, k.LeafWidth()), poseidon2.New(f, k.NodeWidth()))
	}
	switch k {
	case Keccak:
		return lanes{}
	case KeccakBytes:
		return bytewise{k, bytehash.Keccak256}
	case SHA256:
		return bytewise{k, bytehash.SHA256}
	case BLAKE3:
		return bytewise{k, bytehash.BLAKE3}
	}
	panic("merkle: unknown suite " + k.String())
}

// NewPoseidon2Suite returns the algebraic suite with the given permutations, which may have any
// round constants. Their widths must be those of one Kind.
func NewPoseidon2Suite(leaf, node *poseidon2.Perm) Suite {
	kind := Poseidon2
	for _, k := range [...]Kind{Poseidon2W16, Poseidon2W8, Poseidon2W12, Poseidon2W12W8} {
		if leaf.Width() == k.LeafWidth() && node.Width() == k.NodeWidth() {
			kind = k
		}
	}
	return &algebraic{kind, leaf, leaf.Width() - poseidon2.DigestLen, node}
}

// algebraic is a Poseidon2 sponge over the leaves and a truncated permutation over the
// nodes.
type algebraic struct {
	kind Kind
	leaf *poseidon2.Perm
	rate int
	node *poseidon2.Perm
}

func (s *algebraic) Kind() Kind { return s.kind }

func (s *algebraic) HashRow(row []field.Elem) Digest {
	var out [poseidon2.DigestLen]field.Elem
	s.leaf.Sponge(out[:], row, s.rate)
	return Digest(field.Words(out[:]))
}

func (s *algebraic) Compress(l, r *Digest) Digest {
	var st [16]field.Elem // the widest state
	words := field.Words(st[:])
	copy(words, l[:])
	copy(words[len(l):], r[:])
	s.node.Permute(st[:s.node.Width()])
	return Digest(words)
}

// lanes packs two 32-bit words of a row into each 64-bit lane; an odd last word stands alone.
type lanes struct{}

func (lanes) Kind() Kind { return Keccak }

func (lanes) HashRow(elements []field.Elem) Digest {
	const block = 17
	row := field.Words(elements)
	var st [25]uint64
	for len(row) > 0 {
		n := min(2*block, len(row))
		for i := 0; i < n; i += 2 {
			w := uint64(row[i])
			if i+1 < n {
				w |= uint64(row[i+1]) << 32
			}
			st[i/2] = w
		}
		keccak.Permute(&st)
		row = row[n:]
	}
	return fromLanes(st[0], st[1], st[2], st[3])
}

func fromLanes(l ...uint64) (d Digest) {
	for i, v := range l {
		d[2*i], d[2*i+1] = uint32(v), uint32(v>>32)
	}
	return d
}

func (lanes) Compress(l, r *Digest) Digest {
	var st [25]uint64
	for i := range 4 {
		st[i], st[4+i] = l.Lane(i), r.Lane(i)
	}
	keccak.Permute(&st)
	return fromLanes(st[0], st[1], st[2], st[3])
}

// bytewise hashes the bytes of a leaf's elements, and the 64 bytes of a node's children.
type bytewise struct {
	kind Kind
	hash bytehash.Hash
}

func (s bytewise) Kind() Kind { return s.kind }

func (s bytewise) HashRow(row []field.Elem) Digest {
	return fromBytes(s.hash.Sum(field.Bytes(row)))
}

func fromBytes(b [32]byte) (d Digest) {
	for i := range d {
		d[i] = binary.LittleEndian.Uint32(b[4*i:])
	}
	return d
}

func (s bytewise) Compress(l, r *Digest) Digest {
	var b [64]byte
	lb, rb := l.Bytes(), r.Bytes()
	copy(b[:], lb[:])
	copy(b[32:], rb[:])
	return fromBytes(s.hash.Sum(b[:]))
}
