package view

// RequestPreload notes that an operator asked at that time for all keys to be loaded into the
// devices. A leader knows the requests of its own term, and passes them on when nodes report.
func (vw *View) RequestPreload(ms int64) {
	for {
		old := vw.preloadedMS.Load()
		if ms <= old {
			return
		}
		if vw.preloadedMS.CompareAndSwap(old, ms) {
			break
		}
	}
	select {
	case vw.preloadRequests <- struct{}{}:
	default:
	}
}

// PreloadedMS returns the time of the latest request.
func (vw *View) PreloadedMS() int64 { return vw.preloadedMS.Load() }

// PreloadRequests delivers a value when there is a new request. It is for one reader.
func (vw *View) PreloadRequests() <-chan struct{} { return vw.preloadRequests }
