// Puts lab images and the added courses into a directory for deploy/build-image.sh:
//   node scripts/publish-images.ts DIRECTORY [IMAGE...]
import { selectImages } from '../src/app/images/select.ts';
import { publishSharedContent } from '../src/classroom/shared-content.ts';
import { listImages } from '../src/lab/image/store.ts';

const [dir = '', ...names] = process.argv.slice(2);
const images = names.length === 0 ? listImages() : selectImages(names);
if (images.length === 0) {
  console.error('This host has no lab images. Build them first: halab image build --incidents');
  process.exit(2);
}
publishSharedContent(dir, images);
