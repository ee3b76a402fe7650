package aggregate

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/prover/circuit"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/required"
)

// ItemsFormat is the value of "format" in an items file.
const ItemsFormat = "rpp-items-1"

// MaxItemsBytes bounds an items file.
const MaxItemsBytes = 64 << 20

// itemsFile lists the inputs of an aggregate without their proofs. docs/formats/aggregate.md has the format.
type itemsFile struct {
	Format string `json:"format"`
	Items  []item `json:"items"`
}

// item is a leaf, or an earlier aggregate.
type item struct {
	Key     hexBytes   `json:"key,omitzero"`
	Linked  bool       `json:"linked,omitzero"`
	Publics [][]uint32 `json:"public_values,omitzero"`

	Count uint32 `json:"count,omitzero"`
	Items Digest `json:"items,omitzero"`
}

// EncodeItems writes the items file of the aggregate of some inputs, which Set.Plan has accepted.
func EncodeItems(inputs []Input) ([]byte, error) {
	file, chains := itemsFile{Format: ItemsFormat}, ChainFamilies()
	for _, in := range inputs {
		if f := in.Aggregate; f != nil {
			file.Items = append(file.Items, item{Count: f.Count, Items: f.Items})
			continue
		}
		it := item{Key: in.Leaf.Fingerprint, Linked: !in.Loose && slices.Contains(chains, in.Leaf.Family)}
		for _, table := range in.Leaf.Publics {
			values := make([]uint32, len(table))
			for i, v := range table {
				values[i] = base.Uint(v)
			}
			it.Publics = append(it.Publics, values)
		}
		file.Items = append(file.Items, it)
	}
	b, err := json.Marshal(file)
	return append(b, '\n'), err
}

// ItemsFileName returns a name under which an items file can be kept beside the other files of a history. The name has
// the number of leaves and a digest of the file, so a repeated or failed append never replaces another append's file.
func ItemsFileName(items []byte) string {
	file, _ := decodeItems(items) // The digest alone makes the name unique.
	var count uint32
	for _, it := range file.Items {
		count += max(it.Count, 1)
	}
	return fmt.Sprintf("%09d-%.16x.json", count, blake3.Sum256(items))
}

// Item is a leaf or an earlier aggregate, as CheckItems or Verified.Leaves has confirmed it.
type Item struct {
	// Family, Variant, Linked and Statement describe a leaf. They are empty for an earlier aggregate.
	Family    string          `json:"family,omitempty"`
	Variant   string          `json:"variant,omitempty"`
	Linked    bool            `json:"linked"`
	Statement []circuit.Value `json:"statement,omitempty"`
	// Count and Items are those of the input's record.
	Count uint32 `json:"count"`
	Items Digest `json:"items"`

	key *leafListing // of a leaf
}

// CheckItems checks that an items file lists the inputs of a verified aggregate, and returns them. Any leaves can
// hide in an input that is listed as an earlier aggregate.
//
// To learn which leaves are unseen, use Verified.Leaves. To refuse unseen leaves, use Verified.AllLeaves.
func (s *Set) CheckItems(v *Verified, items []byte) ([]Item, error) {
	if err := required.NonZero("verified aggregate", v); err != nil {
		return nil, err
	}
	own, _, err := s.locate(v.File)
	if err != nil {
		return nil, err
	}
	list, err := own.readItems(items)
	if err != nil {
		return nil, err
	}
	if root, err := (forest{}).add(list); err != nil || root != (subtree{v.Count, v.Items}) {
		return nil, errOtherInputs
	}
	return list, nil
}

// readItems decodes an items file, and hashes its leaves.
func (s *Set) readItems(items []byte) (list []Item, err error) {
	file, ok := decodeItems(items)
	if !ok {
		return nil, fmt.Errorf("%w: the file is not a list of items in the format %s; use the file as it was written", ErrItems, ItemsFormat)
	}
	list = make([]Item, len(file.Items))
	for i := range list {
		if list[i], err = s.readItem(&file.Items[i]); err != nil {
			return nil, fmt.Errorf("%w: item %d: %v", ErrItems, i+1, err)
		}
	}
	return list, nil
}

// decodeItems accepts only what EncodeItems writes, apart from white space. The JSON decoder alone would
// let a repeated key, or a key in capital letters, replace the values that another reader of the file sees.
func decodeItems(b []byte) (file itemsFile, ok bool) {
	const leastItemBytes = 2 * len(hexBytes{}) // every item has a digest
	if len(b) > MaxItemsBytes || bytes.Count(b, []byte("{")) > 1+len(b)/leastItemBytes {
		return file, false
	}
	var compact bytes.Buffer
	if json.Compact(&compact, b) != nil || json.Unmarshal(b, &file) != nil {
		return file, false
	}
	canonical, err := json.Marshal(file)
	return file, err == nil && bytes.Equal(canonical, compact.Bytes()) && file.Format == ItemsFormat && len(file.Items) > 0
}

func (s *Set) readItem(it *item) (Item, error) {
	if it.Publics == nil {
		if it.Count < 1 || it.Count > MaxLeaves || it.Linked || it.Key != (hexBytes{}) {
			return Item{}, fmt.Errorf("an aggregate must have only items and a count from 1 to %d", MaxLeaves)
		}
		return Item{Count: it.Count, Items: it.Items}, nil
	}
	l := s.liftFor(it.Key)
	for _, old := range s.earlier { // an adopt keeps the items of its child
		l = cmp.Or(l, old.liftFor(it.Key))
	}
	if l == nil || it.Count != 0 || it.Items != (Digest{}) {
		return Item{}, fmt.Errorf("a leaf must have a key of the aggregate's set or of an earlier set, and neither a count nor items")
	}
	publics := make([][]field.Elem, len(it.Publics))
	for i, table := range it.Publics {
		for _, v := range table {
			e, ok := base.FromUint32(v)
			if !ok {
				return Item{}, fmt.Errorf("the value %d is not below the modulus", v)
			}
			publics[i] = append(publics[i], e)
		}
	}
	v, err := l.Leaf.find()
	if err != nil {
		return Item{}, err
	}
	if err := v.CheckPublics(publics, s.chainID); err != nil {
		return Item{}, err
	}
	values, err := v.Values(publics)
	return Item{v.Family, v.Name, it.Linked, values, 1, itemDigest([32]byte(it.Key), it.Linked, publics), l.Leaf}, err
}
