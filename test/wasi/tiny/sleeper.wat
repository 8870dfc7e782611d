;; Prints "one" and syncs the root directory. With no argument it then exits with code 7. With one, it sleeps for a
;; second and prints "two". With two, it traps. With three, it calls a function that the host lacks.
;;
;; wasm-opt sleeper.wat -o plain.wasm; wasm-opt sleeper.wat -O2 --asyncify -o asyncified.wasm
(module
  (import "wasi_snapshot_preview1" "args_sizes_get" (func $args (param i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_write" (func $write (param i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "fd_sync" (func $sync (param i32) (result i32)))
  (import "wasi_snapshot_preview1" "poll_oneoff" (func $poll (param i32 i32 i32 i32) (result i32)))
  (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
  (import "env" "missing" (func $missing (result i64)))
  (memory (export "memory") 1)
  ;; Three iovecs, and their text.
  (data (i32.const 0) "\20\00\00\00\01\00\00\00\21\00\00\00\03\00\00\00\24\00\00\00\04\00\00\00")
  (data (i32.const 32) "one\0atwo\0a")
  (func (export "_start") (local $count i32)
    (drop (call $args (i32.const 64) (i32.const 68)))
    (local.set $count (i32.load (i32.const 64)))
    (drop (call $write (i32.const 1) (i32.const 0) (i32.const 2) (i32.const 64)))
    ;; An address outside the memory is EFAULT.
    (if (i32.ne (call $write (i32.const 1) (i32.const -8) (i32.const 1) (i32.const 64)) (i32.const 21))
      (then (call $exit (i32.const 1))))
    (if (call $sync (i32.const 3)) (then (call $exit (i32.const 2))))
    (if (i32.eq (local.get $count) (i32.const 1)) (then (call $exit (i32.const 7))))
    (if (i32.eq (local.get $count) (i32.const 3)) (then (unreachable)))
    (if (i32.eq (local.get $count) (i32.const 4)) (then (drop (call $missing))))
    (i32.store (i32.const 144) (i32.const 1))
    (i64.store (i32.const 152) (i64.const 1000000000))
    (drop (call $poll (i32.const 128) (i32.const 192) (i32.const 1) (i32.const 64)))
    (drop (call $write (i32.const 1) (i32.const 16) (i32.sub (local.get $count) (i32.const 1)) (i32.const 64)))))
