console.log(String(process.pid));
