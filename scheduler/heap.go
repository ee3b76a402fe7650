package scheduler

// heap is a binary min-heap whose items store their own index, so that any item can be updated or removed in O(log n).
// indexOf returns a pointer to that index, which must be -1 while the item is not in the heap. The scheduler's
// queues of jobs and tenants are built on it (queue.go).
type heap[T any] struct {
	items   []T
	less    func(a, b T) bool
	indexOf func(T) *int
}

func (h *heap[T]) len() int { return len(h.items) }

// first returns the least item. The heap must not be empty.
func (h *heap[T]) first() T { return h.items[0] }

func (h *heap[T]) push(x T) {
	*h.indexOf(x) = len(h.items)
	h.items = append(h.items, x)
	h.up(len(h.items) - 1)
}

// remove removes x. It does nothing if x is not in the heap.
func (h *heap[T]) remove(x T) {
	i := *h.indexOf(x)
	if i < 0 {
		return
	}
	last := len(h.items) - 1
	h.swap(i, last)
	var zero T
	h.items[last] = zero
	h.items = h.items[:last]
	*h.indexOf(x) = -1
	if i < last {
		h.fix(i)
	}
}

// update restores the order after x's key has changed.
func (h *heap[T]) update(x T) {
	if i := *h.indexOf(x); i >= 0 {
		h.fix(i)
	}
}

func (h *heap[T]) fix(i int) {
	moved := h.down(i)
	if !moved {
		h.up(i)
	}
}

func (h *heap[T]) swap(i, j int) {
	h.items[i], h.items[j] = h.items[j], h.items[i]
	*h.indexOf(h.items[i]) = i
	*h.indexOf(h.items[j]) = j
}

func (h *heap[T]) up(i int) {
	for i > 0 {
		parent := (i - 1) / 2
		if !h.less(h.items[i], h.items[parent]) {
			return
		}
		h.swap(i, parent)
		i = parent
	}
}

// down moves the item at index i towards the leaves until it is in order, and reports whether it moved.
func (h *heap[T]) down(i int) bool {
	start := i
	for {
		child := 2*i + 1
		if child >= len(h.items) {
			break
		}
		if child+1 < len(h.items) && h.less(h.items[child+1], h.items[child]) {
			child++
		}
		if !h.less(h.items[child], h.items[i]) {
			break
		}
		h.swap(i, child)
		i = child
	}
	return i > start
}
