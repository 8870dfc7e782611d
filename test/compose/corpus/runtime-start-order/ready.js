fetch(`http://localhost:${process.env.PORT}/ready`).then(({ ok, status }) => process.exit(ok ? 0 : status));
