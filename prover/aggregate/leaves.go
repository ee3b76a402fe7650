package aggregate

import (
	"fmt"

	"rpp-node/prover/circuit/bundle"
)

// maxRepeats bounds by how many items a result may exceed the entries of its files. An aggregate can be joined
// with itself, so a few small files could otherwise describe millions of leaves.
const maxRepeats = 1 << 16

// Leaves is what some items files show of an aggregate, and what they leave unseen.
type Leaves struct {
	// Count is the number of the aggregate's leaves, and Shown is the number of leaves among Items.
	Count, Shown uint32
	// Items lists, in order, the leaves that are shown and the earlier aggregates whose items are missing.
	// It is empty without items files.
	Items []Item
	// Gaps are the places of the leaves that are not shown.
	Gaps []Gap
	// Unseen says which values of these leaves the reader has not seen.
	Unseen []Unseen
	// Unused has the indexes of the files that the aggregate does not confirm, such as the file of a failed append.
	Unused []int

	keys leafKeys // that the leaves can have
}

// Gap is a run of leaves that are not shown. Leaves are counted from 1.
type Gap struct {
	First uint32 `json:"first"`
	Last  uint32 `json:"last"`
}

func (g Gap) String() string {
	if g.First == g.Last {
		return fmt.Sprintf("leaf %d", g.First)
	}
	return fmt.Sprintf("leaves %d to %d", g.First, g.Last)
}

// Leaves checks items files against the aggregate, and returns the leaves that they show. An entry for an earlier
// aggregate is replaced by the leaves in that aggregate's file, so the files of all appends to a history, in any
// order, show all leaves of its head. Without files, the result says what the record alone leaves unseen.
//
// Every error wraps ErrItems. The error for a malformed file also wraps a *bundle.ChildError with its number.
func (v *Verified) Leaves(itemsFiles ...[]byte) (*Leaves, error) {
	set := v.verifier
	if set == nil { // the caller has had a node verify the file
		set = SetOf(v.ChainID)
	}
	known, roots, entries := forest{}, make([]subtree, len(itemsFiles)), 0
	for i, file := range itemsFiles {
		list, err := set.readItems(file)
		if err == nil {
			roots[i], err = known.add(list)
		}
		if err != nil {
			return nil, &bundle.ChildError{Child: i + 1, Err: err}
		}
		entries += len(list)
	}
	items, reached, err := known.expand(subtree{v.Count, v.Items}, entries+maxRepeats)
	if err != nil {
		return nil, err
	}
	l := &Leaves{Count: v.Count, Unseen: v.unseen(items)}
	if l.tally(items); l.Shown < l.Count {
		l.keys = v.allowedKeys()
	}
	if len(itemsFiles) == 0 {
		return l, nil
	}
	for i, root := range roots {
		if !reached[root] {
			l.Unused = append(l.Unused, i)
		}
	}
	if len(l.Unused) == len(itemsFiles) {
		return nil, errOtherInputs
	}
	l.Items = items
	return l, nil
}

// AllLeaves is Leaves for a reader who needs every leaf. It refuses files that leave a leaf unseen.
func (v *Verified) AllLeaves(itemsFiles ...[]byte) ([]Item, error) {
	l, err := v.Leaves(itemsFiles...)
	if err == nil {
		err = l.CheckAllShown()
	}
	if err != nil {
		return nil, err
	}
	return l.Items, nil
}

// tally counts the leaves that are shown, and notes their keys and the gaps between them.
func (l *Leaves) tally(items []Item) {
	var before uint32
	for _, it := range items {
		switch last := len(l.Gaps) - 1; {
		case it.key != nil:
			l.Shown++
			l.keys.add(it.key)
		case last >= 0 && l.Gaps[last].Last == before:
			l.Gaps[last].Last += it.Count
		default:
			l.Gaps = append(l.Gaps, Gap{before + 1, before + it.Count})
		}
		before += it.Count
	}
}

// String returns "n of m leaves shown".
func (l *Leaves) String() string { return fmt.Sprintf("%d of %d leaves shown", l.Shown, l.Count) }

// CheckAllShown returns an error that wraps ErrUnseen unless every leaf is shown.
func (l *Leaves) CheckAllShown() error {
	if len(l.Gaps) == 0 {
		return nil
	}
	gap := l.Gaps[len(l.Gaps)-1]
	return fmt.Errorf("%w: %s, and the prover chose the values of the others; supply the items file that lists leaf %d, and the files of all earlier steps", ErrUnseen, l, gap.Last)
}

// CheckMinVersion is Verified.CheckMinVersion, but judges by the leaves' own circuit versions if every leaf is shown.
func (l *Leaves) CheckMinVersion(minimum uint32) error { return l.keys.checkMinVersion(minimum) }

// Weakness describes a superseded circuit version that a leaf has, or that an unseen leaf may have. It is empty if
// there is no such version.
func (l *Leaves) Weakness() string { return l.keys.weakness() }

// subtree identifies consecutive leaves by the count and the items of their record.
type subtree struct {
	count uint32
	items Digest
}

// preimage is what the digest of a subtree was computed from: a leaf, or two halves.
type preimage struct {
	leaf        *Item
	left, right subtree
}

// forest holds the subtrees that items files open. Each key is computed from its preimage, so a false file can only
// add subtrees that the aggregate does not reach.
type forest map[subtree]preimage

// add hashes the list of one file, and returns its root.
func (f forest) add(list []Item) (subtree, error) {
	if len(list) == 1 {
		root := subtree{list[0].Count, list[0].Items}
		if list[0].key != nil {
			f[root] = preimage{leaf: &list[0]}
		}
		return root, nil
	}
	left, err := f.add(list[:split(len(list))])
	if err != nil {
		return left, err
	}
	right, err := f.add(list[split(len(list)):])
	if err != nil {
		return right, err
	}
	joined, err := Record{Count: left.count, Items: left.items}.join(Record{Count: right.count, Items: right.items})
	if err != nil {
		return subtree{}, fmt.Errorf("%w: the file lists more than %d leaves", ErrItems, MaxLeaves)
	}
	root := subtree{joined.Count, joined.Items}
	f[root] = preimage{left: left, right: right}
	return root, nil
}

// expand lists the leaves and the unopened subtrees below a root from left to right, and returns all subtrees that it
// has passed. It does not recurse, because a history is as deep as it is long.
func (f forest) expand(root subtree, limit int) (items []Item, reached map[subtree]bool, err error) {
	reached = map[subtree]bool{}
	for stack := []subtree{root}; len(stack) > 0; {
		top := stack[len(stack)-1]
		stack, reached[top] = stack[:len(stack)-1], true
		switch p, opened := f[top]; {
		case len(items) == limit:
			return nil, nil, fmt.Errorf("%w: the aggregate repeats more than %d leaves; check the files of its parts separately", ErrItems, maxRepeats)
		case !opened:
			items = append(items, Item{Count: top.count, Items: top.items})
		case p.leaf != nil:
			items = append(items, *p.leaf)
		default:
			stack = append(stack, p.right, p.left)
		}
	}
	return items, reached, nil
}
