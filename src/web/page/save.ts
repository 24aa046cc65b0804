/** An SVG as an address: as a picture it can run nothing and load nothing. */
export const addressOf = (svg: string): string => `data:image/svg+xml,${encodeURIComponent(svg)}`;

/** Points of a PNG for each pixel of the drawing: sharp on a slide, too. */
const fineness = 3;

/** An SVG as a PNG, light or dark as the page is now. */
export async function pngOf(svg: string): Promise<string> {
  const image = new Image();
  image.src = addressOf(svg);
  await image.decode();
  const canvas = document.createElement('canvas');
  canvas.width = image.naturalWidth * fineness;
  canvas.height = image.naturalHeight * fineness;
  canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas.toDataURL('image/png');
}

/** Has the browser save what an address holds. */
export function save(address: string, file: string): void {
  const link = document.createElement('a');
  link.href = address;
  link.download = file;
  link.click();
}
