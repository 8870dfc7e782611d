module.exports = Array.from({ length: 400 }, (_, index) => `line ${String(index).padStart(4, '0')}\n`).join('');
